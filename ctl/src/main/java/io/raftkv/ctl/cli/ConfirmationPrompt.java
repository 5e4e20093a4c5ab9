package io.raftkv.ctl.cli;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.stream.Stream;

/** Shows a plan and asks the operator to confirm it. */
public final class ConfirmationPrompt {
    private static final int ANSWER_BYTES_MAX = 1024;

    private final Invocation invocation;
    private final ChangeOptions options;
    private final boolean showConsequences;
    private ClusterProtection protection;

    public ConfirmationPrompt(Invocation invocation, ChangeOptions options) {
        this(invocation, options, false);
    }

    private ConfirmationPrompt(Invocation invocation, ChangeOptions options, boolean showConsequences) {
        this.invocation = invocation;
        this.options = options;
        this.showConsequences = showConsequences;
    }

    /**
     * Returns a copy that prints the consequences even if the plan was confirmed in advance. Use it for changes that
     * lose data.
     */
    public ConfirmationPrompt showConsequences() {
        return new ConfirmationPrompt(invocation, options, true);
    }

    /**
     * Confirms a change to a cluster.
     *
     * @return false after a dry run, in which case the caller must stop
     * @throws CtlException if the operator declines or cannot be prompted
     */
    public boolean confirm(Plan plan) throws IOException {
        return plan.equals(Plan.NONE)
                ? confirm(plan, null)
                : confirm(withAddressing(plan), protection().requiredName().orElse(null));
    }

    private ClusterProtection protection() {
        if (protection == null) {
            protection = ClusterProtection.of(invocation);
        }
        return protection;
    }

    private Plan withAddressing(Plan plan) {
        return plan.withConsequences(Stream.concat(protection().notes().stream(), plan.consequences().stream())
                .toList());
    }

    /** Confirms a rolling change. If the change causes an outage, the user must type the cluster's name. */
    public boolean permitsRolling(Plan plan, RollingUpdatePlan rolling) throws IOException {
        return rolling.outageAccepted()
                ? confirm(withAddressing(plan), protection().requiredName().orElse(rolling.cluster()))
                : confirm(plan);
    }

    /** Confirms a routine change, prompting only if the cluster is protected. */
    public boolean confirmIfProtected(Plan plan) throws IOException {
        invocation.changeOptions(options);
        invocation.onPlanned(false);
        if (protection().requiredName().isPresent() || options.dryRun()) {
            return confirm(plan);
        }
        return proceedUnlessDryRun(plan);
    }

    /** Allows a harmless change without prompting, even in a protected context. Returns false only for a dry run. */
    public boolean proceedUnlessDryRun(Plan plan) throws IOException {
        recordChange(plan);
        return !options.dryRun() || confirm(plan, null);
    }

    /** Ends a command whose requested state already exists. Prints the result, or an empty plan in a dry run. */
    public ExitCode printUnchanged(CommandReport result) throws IOException {
        if (confirm(Plan.NONE)) {
            invocation.print(result);
        }
        return ExitCode.OK;
    }

    private void recordChange(Plan plan) {
        if (!plan.equals(Plan.NONE)) {
            invocation.setChanged(true);
        }
    }

    /**
     * Confirms a plan.
     *
     * @param requiredName the name that the operator must type, such as a protected context's name, or {@code null} if
     *     "yes" is enough
     */
    public boolean confirm(Plan plan, String requiredName) throws IOException {
        Output output = invocation.output();
        invocation.changeOptions(options);
        invocation.onPlanned(false);
        invocation.warnIfContextOutdated();
        recordChange(plan);
        if (options.dryRun()) {
            invocation.print(plan.report());
            output.info("DRY RUN: nothing changed");
            return false;
        }
        if (plan.equals(Plan.NONE)) {
            return true;
        }
        if (requiredName == null ? options.yes() : options.confirm().isPresent()) {
            checkConfirmedName(requiredName);
            if (showConsequences) {
                output.info(plan.title());
                plan.consequences().forEach(consequence -> output.info("  - " + consequence));
            }
            return true;
        }
        if (!invocation.canPrompt()) {
            throw new CtlException(
                    ExitCode.CONFIRMATION_NEEDED,
                    plan.title() + ": confirmation is required, but input is not interactive" + addressing(),
                    requiredName == null
                            ? "--yes, or --dry-run to see the plan"
                            : command("--confirm %s", requiredName));
        }
        show(plan, output);
        prompt(requiredName, output);
        return true;
    }

    private void checkConfirmedName(String requiredName) {
        if (requiredName != null && !matchesName(options.confirm().orElseThrow(), requiredName)) {
            throw new CtlException(
                    ExitCode.CONFIRMATION_NEEDED,
                    "--confirm is '" + options.confirm().orElseThrow() + "', but the name to confirm is '"
                            + requiredName + "'" + addressing());
        }
    }

    /** Explains a name that differs from the context's, for errors that appear without the plan. */
    private String addressing() {
        return protection == null || protection.notes().isEmpty() ? "" : "; " + String.join("; ", protection.notes());
    }

    /** Compares the names after normalization, because a cluster ID may be typed in uppercase. */
    private static boolean matchesName(String answer, String name) {
        return Context.clusterId(answer).equals(Context.clusterId(name));
    }

    private static void show(Plan plan, Output output) {
        Output promptOutput = output.toStderr();
        promptOutput.print(plan.report());
    }

    private void prompt(String requiredName, Output output) throws IOException {
        output.prompt(requiredName == null ? "Continue? [y/N] " : "Type " + requiredName + " to continue: ");
        String answer = readLine(output.console().in());
        boolean confirmed = requiredName == null
                ? answer.toLowerCase(Locale.ROOT).matches("y|yes")
                : matchesName(answer, requiredName);
        if (!confirmed) {
            throw new CtlException(ExitCode.CONFIRMATION_NEEDED, "not confirmed; nothing was changed");
        }
    }

    private static String readLine(InputStream in) throws IOException {
        byte[] line = new byte[ANSWER_BYTES_MAX];
        int length = 0;
        for (int next = in.read(); next >= 0 && next != '\n' && length < line.length; next = in.read()) {
            line[length++] = (byte) next;
        }
        return new String(line, 0, length, StandardCharsets.UTF_8).trim();
    }
}
