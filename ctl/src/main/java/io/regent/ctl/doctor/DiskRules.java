package io.regent.ctl.doctor;

import static io.regent.cluster.finding.Check.DISK_FULL;
import static io.regent.cluster.finding.Check.DISK_SPACE_LOW;

import io.regent.cluster.doctor.DoctorFinding;
import io.regent.cluster.doctor.RemedyStep;
import io.regent.cluster.finding.Check;
import io.regent.ctl.doctor.observation.Observations;
import io.regent.dcs.MemberName;
import io.regent.postgres.VolumeSpace;
import io.regent.postgres.wal.ByteCount;
import io.regent.restapi.client.MemberStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** The free space that members report of their data, WAL and tablespace volumes. The limits are those of the sample alert. */
final class DiskRules {

    static final List<Function<Observations, Optional<DoctorFinding>>> RULES = List.of(
            seen -> finding(DISK_FULL, seen, VolumeSpace::isFull),
            seen -> finding(DISK_SPACE_LOW, seen, space -> !space.isFull() && isLow(space)));

    static final RemedyStep FREE_SPACE = new RemedyStep(
            "free or add disk space, but never delete files in pg_wal; on that host, in the data directory",
            "df -h . pg_wal/ && df -i . pg_wal/ && du -sh -- *");

    private static final double LOW = 0.05;
    private static final double LOW_WHILE_FILLING = 0.25;
    private static final Duration SOON = Duration.ofHours(4);

    private DiskRules() {}

    private static boolean isLow(VolumeSpace space) {
        boolean filling =
                space.fullIn().filter(time -> time.compareTo(SOON) < 0).isPresent();
        return space.freeBytes() < space.sizeBytes() * (filling ? LOW_WHILE_FILLING : LOW)
                || scarceInodes(space).isPresent();
    }

    private static Optional<VolumeSpace.Inodes> scarceInodes(VolumeSpace space) {
        return space.inodes().filter(inodes -> inodes.free() < inodes.total() * LOW);
    }

    private static Optional<DoctorFinding> finding(Check check, Observations seen, Predicate<VolumeSpace> applies) {
        var evidence = new ArrayList<String>();
        seen.members()
                .forEach((member, status) -> status.seen().map(DiskRules::volumes).orElse(List.of()).stream()
                        .filter(applies)
                        .forEach(space -> evidence.addAll(words(member, space))));
        return DoctorFinding.ifAny(check, evidence, List.of(FREE_SPACE));
    }

    private static List<VolumeSpace> volumes(MemberStatus status) {
        return status.volumes().entrySet().stream()
                .map(volume -> volume.getValue().space(volume.getKey()))
                .toList();
    }

    private static List<String> words(MemberName member, VolumeSpace space) {
        String bytes = bytesInWords(member, space);
        return scarceInodes(space)
                .map(inodes -> "the %s volume of %s has %d of %d inodes free"
                        .formatted(space.volume(), member, inodes.free(), inodes.total()))
                .map(inodes -> List.of(inodes, bytes))
                .orElse(List.of(bytes));
    }

    private static String bytesInWords(MemberName member, VolumeSpace space) {
        return "the %s volume of %s has %s of %s free%s"
                .formatted(
                        space.volume(),
                        member,
                        ByteCount.words(space.freeBytes()),
                        ByteCount.words(space.sizeBytes()),
                        space.fullIn()
                                .filter(_ -> !space.isFull())
                                .map(time ->
                                        ", and will be full in about %d min".formatted(Math.max(1, time.toMinutes())))
                                .orElse(""));
    }
}
