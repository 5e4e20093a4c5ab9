package io.raftkv.command;

/** A property of a key that a {@link Command.RangeTransaction} compares or sorts by. The log stores the ordinal. */
public enum KeyField {
    KEY,
    VERSION,
    CREATE_REVISION,
    REVISION,
    VALUE,
    SESSION;

    public int compare(KeyEntry a, KeyEntry b) {
        return switch (this) {
            case KEY -> a.key().compareTo(b.key());
            case VERSION -> Long.compare(a.version(), b.version());
            case CREATE_REVISION -> Long.compare(a.createRevision(), b.createRevision());
            case REVISION -> Long.compare(a.revision(), b.revision());
            case VALUE -> a.value().compareTo(b.value());
            case SESSION -> Long.compare(a.holder(), b.holder());
        };
    }
}
