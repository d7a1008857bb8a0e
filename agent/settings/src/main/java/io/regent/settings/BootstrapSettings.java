package io.regent.settings;

import io.regent.dcs.DynamicConfig;
import io.regent.postgres.BootstrapPlan;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The section {@code bootstrap}: how a new cluster begins.
 *
 * @param isThere whether the file has the section; without it this node never begins a new cluster
 * @param dcs the first dynamic document; of no effect once there is one in the DCS
 * @param initdbOptions further arguments of {@code initdb}, ready to use
 * @param initdbSuperuser the role that {@code initdb} creates; empty for the agent's own
 * @param custom how the operator makes a new cluster; empty for {@code initdb}
 * @param postBootstrap the program that runs once on the new primary
 * @param pgHba the first lines of {@code pg_hba.conf}, used only for a new cluster; empty for none
 * @param ignoreBackups whether {@code initdb} may run although the backup repository has base backups, or cannot be read
 */
public record BootstrapSettings(
        boolean isThere,
        DynamicConfig dcs,
        List<String> initdbOptions,
        Optional<BootstrapPlan.Superuser> initdbSuperuser,
        Optional<CustomBootstrap> custom,
        Optional<List<String>> postBootstrap,
        List<String> pgHba,
        boolean ignoreBackups) {

    static final String USERS = "bootstrap.users";
    static final String NO_USERS = "is ignored: no roles are created from it.";

    private static final String NAME = "bootstrap";
    private static final List<String> POST_BOOTSTRAP = List.of("post_bootstrap", "post_init");

    static BootstrapSettings from(Section root) {
        Section section = root.section(NAME);
        var settings = new BootstrapSettings(
                root.has(NAME),
                new DynamicConfig(firstDocument(section)),
                CommandOptions.initdb(section),
                initdbSuperuser(section),
                CustomBootstrap.from(section),
                POST_BOOTSTRAP.stream()
                        .flatMap(key -> OperatorPrograms.command(section, key).stream())
                        .findFirst(),
                section.lines("pg_hba").orElse(List.of()),
                section.flag("ignore_backups", false));
        if (section.has("users")) {
            section.problems().warn(USERS, NO_USERS);
        }
        section.reportUnknown();
        return settings;
    }

    private static Optional<BootstrapPlan.Superuser> initdbSuperuser(Section section) {
        Optional<String> name = section.text("initdb_username");
        Optional<Path> passwordFile = section.file("initdb_pwfile");
        if (name.isEmpty() && passwordFile.isPresent()) {
            section.problems().warn(section.at("initdb_pwfile"), "is ignored without bootstrap.initdb_username");
        }
        return name.map(role -> new BootstrapPlan.Superuser(role, passwordFile));
    }

    /** The document as it is stored. What has no value counts as not given, but for a slot, which needs none. */
    static Map<String, Object> firstDocument(Section section) {
        Map<String, Object> written = section.map("dcs");
        Map<String, Object> document = Maps.withoutNulls(written);
        for (String name : PermanentSlot.NAMES) {
            if (written.get(name) instanceof Map<?, ?> slots) {
                document.put(name, Maps.withTextKeys(slots));
            }
        }
        return document;
    }

    public BootstrapSettings {
        initdbOptions = List.copyOf(initdbOptions);
        pgHba = List.copyOf(pgHba);
    }

    /** Values of the document can be secrets. */
    @Override
    public String toString() {
        return "BootstrapSettings[dcs=%s, initdbOptions=%s]"
                .formatted(dcs.document().keySet(), initdbOptions);
    }
}
