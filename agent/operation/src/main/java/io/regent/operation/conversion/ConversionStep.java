package io.regent.operation.conversion;

import static io.regent.dcs.operation.ConversionStage.AUTHORITY;
import static io.regent.dcs.operation.ConversionStage.KEYS;
import static io.regent.dcs.operation.ConversionStage.MOVE;
import static io.regent.dcs.operation.ConversionStage.REQUIRE;
import static io.regent.dcs.operation.ConversionStage.SERVE;
import static io.regent.dcs.operation.ConversionStage.TRUST;
import static io.regent.dcs.operation.ConversionStage.VOTERS;

import io.regent.dcs.operation.ConversionStage;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** What the operator can choose, in the order of a conversion. The defaults follow the DCS, so that it moves under the longer lease. */
public enum ConversionStep {
    CERTIFICATES,
    ROLES,
    DCS,
    DEFAULTS,
    BACKUPS;

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static List<String> words() {
        return Stream.of(values()).map(ConversionStep::word).toList();
    }

    List<ConversionStage> stages() {
        return switch (this) {
            case CERTIFICATES -> List.of(KEYS, AUTHORITY, TRUST, SERVE, REQUIRE);
            case ROLES -> List.of(ConversionStage.HBA, ConversionStage.ROLES, ConversionStage.LOGINS);
            case DCS -> List.of(VOTERS, MOVE);
            case DEFAULTS -> List.of(ConversionStage.DEFAULTS);
            case BACKUPS -> List.of(ConversionStage.REPOSITORY, ConversionStage.BACKUPS);
        };
    }
}
