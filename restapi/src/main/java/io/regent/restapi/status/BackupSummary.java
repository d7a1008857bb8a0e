package io.regent.restapi.status;

import io.regent.dcs.BackupNote;
import io.regent.dcs.Catalogue;
import io.regent.dcs.Cluster;
import io.regent.dcs.backup.ClusterBackups;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The console's backup tile. */
final class BackupSummary {

    private BackupSummary() {}

    /** Empty if no member has a {@code backup} section. */
    static Optional<Map<String, Object>> of(Cluster cluster) {
        var backups = ClusterBackups.of(cluster);
        if (backups.notes().isEmpty()) {
            return Optional.empty();
        }
        Optional<Catalogue> catalogue = backups.catalogue();
        var problems = new ArrayList<String>();
        backups.archive().flatMap(BackupNote.Archiving::stuckSince).ifPresent(_ -> problems.add("WAL archiving fails"));
        backups.failures().keySet().forEach(member -> problems.add("Last backup failed on " + member));
        catalogue.flatMap(Catalogue::error).ifPresent(_ -> problems.add("Cannot list the backups"));
        catalogue.flatMap(Catalogue::lack).ifPresent(_ -> problems.add("Cannot restore the latest state"));
        catalogue.filter(Catalogue::tooOld).ifPresent(_ -> problems.add("No recent base backup"));
        var fields = new LinkedHashMap<String, Object>();
        catalogue.flatMap(Catalogue::newest).ifPresent(time -> fields.put("newest", time.toString()));
        catalogue.flatMap(Catalogue::backTo).ifPresent(time -> fields.put("earliest", time.toString()));
        fields.put("problems", problems);
        return Optional.of(fields);
    }
}
