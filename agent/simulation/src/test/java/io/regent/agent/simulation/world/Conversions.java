package io.regent.agent.simulation.world;

import io.regent.agent.conversion.ConversionHost;
import io.regent.dcs.Cluster;
import io.regent.dcs.Dcs;
import io.regent.dcs.DcsSide;
import io.regent.dcs.MemberName;
import io.regent.dcs.move.DcsClients;
import io.regent.dcs.operation.ConversionRecord;
import io.regent.dcs.operation.ConversionStage;
import io.regent.operation.conversion.HostReport;
import io.regent.operation.conversion.StageResult;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** What a conversion changes on the hosts: which DCSs each member's configuration names. Of TLS, roles and pgBackRest, only the keys in the DCS are simulated. */
public final class Conversions {

    private static final String PUBLIC_KEY =
            "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE0Oz1U/1j8+Adf/5m6bwRnCDc7PxJdPMh2bWUuGhtY5DturXJaiM5fAa1mKrzXrDNGVUM+S08UNFoy6e+nkE5wA==";

    private static final HostReport.Repository REPOSITORY =
            new HostReport.Repository(Optional.of("{\"stanza\":\"shop\"}"), List.of());

    private final Map<MemberName, List<DcsSide>> configured = new HashMap<>();
    private final Set<DcsSide> down = EnumSet.noneOf(DcsSide.class);

    private boolean lacksOnlyDcs = true;

    /** Makes the steps {@code certificates}, {@code roles} and {@code backups} necessary. */
    public void needEveryStep() {
        lacksOnlyDcs = false;
    }

    public List<DcsSide> sidesOf(MemberName member) {
        return configured.getOrDefault(member, List.of(DcsSide.EXTERNAL));
    }

    /** One DCS answers nobody, while its leases keep expiring. */
    public void stop(DcsSide side) {
        down.add(side);
    }

    public void start(DcsSide side) {
        down.remove(side);
    }

    boolean isDown(DcsSide side) {
        return down.contains(side);
    }

    ConversionHost host(MemberName member, Function<DcsSide, Dcs> opener) {
        return new ConversionHost() {
            @Override
            public HostReport examine(Cluster cluster) {
                return new HostReport(
                        sidesOf(member).getFirst() == DcsSide.EMBEDDED ? DcsSide.EMBEDDED_SECTION : "etcd3",
                        17,
                        List.of(member.value()),
                        List.of(member + ":2222"),
                        new HostReport.Security(lacksOnlyDcs, false, false, false, Optional.empty()),
                        lacksOnlyDcs
                                ? HostReport.Roles.COMPLETE
                                : new HostReport.Roles(Map.of("rewind", "regent_rewind"), List.of(), List.of()),
                        false,
                        Optional.of(REPOSITORY).filter(_ -> !lacksOnlyDcs),
                        new HostReport.Obstacles(List.of(), List.of(), List.of()));
            }

            @Override
            public StageResult perform(ConversionStage stage, ConversionRecord state, Cluster cluster) {
                if (stage == ConversionStage.KEYS) {
                    return new StageResult(Optional.of(PUBLIC_KEY), Optional.empty());
                }
                if (!state.has(ConversionStage.VOTERS)) {
                    configured.remove(member);
                } else {
                    configured.put(
                            member,
                            state.has(ConversionStage.FINISH)
                                    ? List.of(DcsSide.EMBEDDED)
                                    : List.of(DcsSide.EMBEDDED, DcsSide.EXTERNAL));
                }
                return StageResult.DONE;
            }

            @Override
            public DcsClients openDcsClients() {
                return new DcsClients(() -> sidesOf(member), opener);
            }
        };
    }
}
