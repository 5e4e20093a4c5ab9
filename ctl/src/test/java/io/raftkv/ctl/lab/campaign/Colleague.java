package io.raftkv.ctl.lab.campaign;

/** The workstation of the second administrator, who continues after the first workstation is lost. */
enum Colleague {
    /** It has its own host name, and reaches the repository. */
    ORDINARY,

    /** It has the first workstation's user name, host name and home directory path, as machines from one image do. */
    SAME_NAMES,

    /** It has its own host name, and cannot reach the repository. */
    NO_REPOSITORY;

    /** Selects the workstation that is hardest for the procedure. */
    static Colleague of(Procedure procedure) {
        return switch (procedure) {
            case REPLACE, REBUILD -> SAME_NAMES;
            case RESTORE -> NO_REPOSITORY;
            default -> ORDINARY;
        };
    }
}
