package io.regent.dcs.operation;

/** A stage of {@code regentctl convert}. Every member completes a stage before any begins the next, and an abort undoes them in reverse order. */
public enum ConversionStage {
    KEYS("Creating a key on each member", "Deleting the keys"),
    AUTHORITY("Creating the CA", "Deleting the CA"),
    TRUST("Issuing the certificates", "Ending the renewal of the certificates"),
    SERVE("Turning TLS on", "Returning to the former TLS settings"),
    REQUIRE("Requiring the API login", "Returning to the former API login"),
    HBA("Admitting the agents' new roles in pg_hba", "Removing the new roles from pg_hba"),
    ROLES("Creating the new roles", "Dropping the new roles"),
    LOGINS("Logging in with the new roles", "Returning to the former roles"),
    VOTERS("Starting the embedded DCS", "Stopping the embedded DCS"),
    MOVE("Moving to the embedded DCS", "Moving back to the former DCS"),
    DEFAULTS("Choosing Regent's defaults", "Returning to the former defaults"),
    REPOSITORY("Giving each member the backup repository", "Cleaning up in the backup repository"),
    BACKUPS("Taking over WAL archiving and the base backups", "Returning to the former archive_command"),
    FINISH("Writing each member's configuration file", "");

    private final String title;
    private final String undoTitle;

    ConversionStage(String title, String undoTitle) {
        this.title = title;
        this.undoTitle = undoTitle;
    }

    public String title() {
        return title;
    }

    public String undoTitle() {
        return undoTitle;
    }

    public String word() {
        return StoredEnumNames.nameOf(this);
    }
}
