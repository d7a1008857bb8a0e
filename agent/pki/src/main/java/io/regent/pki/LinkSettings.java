package io.regent.pki;

/** Changes what a {@link Link} needs in the dynamic configuration. The methods throw {@link PkiFailure}. */
public interface LinkSettings {

    /** Brings the slot, {@code standby_cluster} and {@code pg_hba} in line with the link that the DCS has. */
    void apply(boolean otherIsStandby);

    /** Removes the slot and the lines of {@code pg_hba}. */
    void release();
}
