package io.raftkv.ctl.cli;

import io.raftkv.ctl.service.rolling.RollingUpdatePlan;

/** States how the operator must confirm a {@link Change}. */
public final class Consent {
    /** For a change to a cluster. The operator answers yes, or types the name of a protected context. */
    public static final Consent ALWAYS = new Consent(Rule.ALWAYS, null, Echo.NOTHING);

    /** Like {@link #ALWAYS}, for a change that loses data or cannot be undone. */
    public static final Consent IRREVERSIBLE = ALWAYS.showingConsequences();

    /** For a routine change to a cluster, which only a protected context asks about. */
    public static final Consent IF_PROTECTED = new Consent(Rule.IF_PROTECTED, null, Echo.NOTHING);

    /** For a change that a context's protection does not cover, such as one to a repository. The operator answers yes. */
    public static final Consent YES = new Consent(Rule.IGNORING_PROTECTION, null, Echo.NOTHING);

    /** For a harmless change, which needs no confirmation even in a protected context. */
    public static final Consent NOT_NEEDED = new Consent(Rule.NEVER, null, Echo.NOTHING);

    /** For a plan that the command line does not determine, and that is therefore shown even if it was confirmed in advance. */
    static final Consent TAKEOVER = new Consent(Rule.ALWAYS, null, Echo.PLAN);

    enum Rule {
        ALWAYS,
        IF_PROTECTED,
        IGNORING_PROTECTION,
        NEVER
    }

    /** The output for a plan that was confirmed in advance. */
    enum Echo {
        NOTHING,
        CONSEQUENCES,
        PLAN
    }

    final Rule rule;
    /** The name to type unless a protected context's name applies, or {@code null} if yes is enough. */
    final String name;

    final Echo echo;

    private Consent(Rule rule, String name, Echo echo) {
        this.rule = rule;
        this.name = name;
        this.echo = echo;
    }

    /** Requires the operator to type this name, whether or not the context is protected. */
    public static Consent byName(String name) {
        return new Consent(Rule.IGNORING_PROTECTION, name, Echo.NOTHING);
    }

    /** For a rolling restart. If it causes an outage, the operator types the cluster's name. */
    public static Consent toRestart(RollingUpdatePlan rolling) {
        return new Consent(Rule.ALWAYS, rolling.outageAccepted() ? rolling.cluster() : null, Echo.NOTHING);
    }

    /** Returns a copy that prints the plan's consequences even if the plan was confirmed in advance. */
    public Consent showingConsequences() {
        return new Consent(rule, name, Echo.CONSEQUENCES);
    }
}
