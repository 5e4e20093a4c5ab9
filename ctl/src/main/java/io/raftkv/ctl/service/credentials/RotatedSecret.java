package io.raftkv.ctl.service.credentials;

/** A secret that all administrators share, and whose rotation makes the recovery kit outdated. */
public enum RotatedSecret {
    JWT_SECRET("secret", "JWT secret"),
    CA("ca", "CA"),
    BACKUP_KEY("backup-key", "backup key");

    private final String recordName;
    private final String description;

    RotatedSecret(String recordName, String description) {
        this.recordName = recordName;
        this.description = description;
    }

    String recordName() {
        return recordName;
    }

    public String description() {
        return description;
    }
}
