package io.raftkv.ctl.base.output;

import io.raftkv.api.ExitCode;

/**
 * A harmful or incomplete result that a command can foresee. {@code --yes} confirms a plan, but only the hazard's own
 * option accepts a hazard, so a script never accepts one that its author did not expect.
 */
public enum Hazard {
    /** Data is lost that the command was not asked to replace or delete. */
    DATA_LOSS("--accept-data-loss"),
    /** The cluster stops serving clients. */
    OUTAGE("--accept-outage"),
    /** The result lacks a part that the command's name promises. */
    INCOMPLETE("--accept-incomplete"),
    /** Keys that expire in their source would never expire. */
    LOST_TTL("--drop-ttl"),
    /** An export may have been created without its values. */
    EMPTY_VALUES("--allow-empty-values"),
    /** A secured cluster's data becomes readable without a token. */
    UNSECURED("--accept-unsecured"),
    /** A revoked client certificate becomes valid again. */
    REVOKED_CERTIFICATE("--reinstate"),
    /** The cluster no longer survives the loss of a zone. */
    LOWER_TOLERANCE("--accept-lower-tolerance"),
    /** A risky change runs without a recent backup. */
    NO_BACKUP("--no-backup");

    private final String option;

    Hazard(String option) {
        this.option = option;
    }

    public String option() {
        return option;
    }

    /**
     * Returns the refusal, which a command throws before its first write unless the hazard's option was given.
     *
     * @param saferRemedy the way to get the right result, with one step per line
     */
    public CtlException refusal(String problem, String saferRemedy) {
        return refusal(ExitCode.REFUSED, problem, saferRemedy);
    }

    public CtlException refusal(ExitCode exitCode, String problem, String saferRemedy) {
        return new CtlException(exitCode, problem, saferRemedy + "\nor, to continue anyway, add " + option);
    }
}
