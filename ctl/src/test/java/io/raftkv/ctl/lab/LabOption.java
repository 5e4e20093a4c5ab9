package io.raftkv.ctl.lab;

/** A deviation from the default hosts of a {@link Lab}, as a variable of {@code packaging/lab/lib/settings.sh}. */
public enum LabOption {
    /** No package is installed. Each installation costs several seconds of CPU time. */
    BARE("LAB_PREINSTALL", ""),
    /** Services use the C2 compiler, and each installation trains the JVM's caches. */
    PRODUCTION_JVM("LAB_PRODUCTION_JVM", "1"),
    /** All hosts run Debian 13, instead of alternating between Debian 12 and 13. */
    DEBIAN_13("LAB_SUITE", "trixie"),
    /** Adds the host {@code ops}. */
    WORKSTATION("LAB_OPS", "1"),
    /** The hosts have the Python packages that Ansible's modules need. */
    PYTHON("LAB_PACKAGES", "python3-apt"),
    /** The hosts have dnf, and its Python bindings for Ansible. */
    DNF("LAB_PACKAGES", "dnf"),
    /** Each data directory is a mount point, which cannot be renamed. */
    DATA_DISKS("LAB_DISK_MB", "2048"),
    /** Like {@link #DATA_DISKS}, but the disks can be filled quickly. */
    SMALL_DATA_DISKS("LAB_DISK_MB", "256");

    private final String variable;
    private final String value;

    LabOption(String variable, String value) {
        this.variable = variable;
        this.value = value;
    }

    String variable() {
        return variable;
    }

    String value() {
        return value;
    }
}
