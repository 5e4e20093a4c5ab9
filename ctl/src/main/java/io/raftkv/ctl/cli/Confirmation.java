package io.raftkv.ctl.cli;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** Obtains the {@link Consent} to a plan, from the command line or at a prompt. */
final class Confirmation {
    private static final int ANSWER_BYTES_MAX = 1024;

    private final Invocation invocation;
    private final Output output;
    private final Consent consent;
    private final ClusterProtection protection;
    private final Plan plan;
    /** {@code null} if yes is enough. */
    private final String requiredName;

    Confirmation(Invocation invocation, Plan plan, Consent consent) {
        boolean protectable = consent.rule == Consent.Rule.ALWAYS || consent.rule == Consent.Rule.IF_PROTECTED;
        this.invocation = invocation;
        this.output = invocation.output();
        this.consent = consent;
        this.protection =
                protectable && !plan.equals(Plan.NONE) ? ClusterProtection.of(invocation) : ClusterProtection.NONE;
        this.plan = plan.withConsequences(Stream.concat(protection.notes().stream(), plan.consequences().stream())
                .toList());
        this.requiredName = protection.requiredName().orElse(consent.name);
    }

    /** Returns the plan with the notes on how its cluster was addressed. */
    Plan plan() {
        return plan;
    }

    /** @throws CtlException if the operator declines or cannot be prompted */
    void obtain() throws IOException {
        if (consent.rule == Consent.Rule.NEVER || (consent.rule == Consent.Rule.IF_PROTECTED && requiredName == null)) {
            return;
        }
        invocation.warnIfContextOutdated();
        if (plan.equals(Plan.NONE)) {
            return;
        }
        ChangeOptions options = invocation.changeOptions();
        boolean inAdvance =
                requiredName == null ? options.yes() : options.confirm().isPresent();
        boolean prompts = !inAdvance && invocation.canPrompt();
        if (prompts || consent.echo == Consent.Echo.PLAN) {
            output.toStderr().print(plan.report());
        }
        if (prompts) {
            prompt();
        } else if (inAdvance) {
            acceptOption(options);
        } else {
            throw new CtlException(
                    ExitCode.CONFIRMATION_NEEDED,
                    plan.title() + ": confirmation is required, but input is not interactive" + addressing(),
                    requiredName == null
                            ? "--yes, or --dry-run to see the plan"
                            : command("--confirm %s", requiredName));
        }
    }

    private void acceptOption(ChangeOptions options) {
        if (requiredName != null && !isRequiredName(options.confirm().orElseThrow())) {
            throw new CtlException(
                    ExitCode.CONFIRMATION_NEEDED,
                    "--confirm is '" + options.confirm().orElseThrow() + "', but the name to confirm is '"
                            + requiredName + "'" + addressing());
        }
        if (consent.echo == Consent.Echo.CONSEQUENCES) {
            output.info(plan.title());
            plan.consequences().forEach(consequence -> output.info("  - " + consequence));
        }
    }

    /** Explains a name that differs from the context's, for errors that appear without the plan. */
    private String addressing() {
        return protection.notes().isEmpty() ? "" : "; " + String.join("; ", protection.notes());
    }

    /** Compares the names after normalization, because a cluster ID may be typed in uppercase. */
    private boolean isRequiredName(String answer) {
        return Context.clusterId(answer).equals(Context.clusterId(requiredName));
    }

    private void prompt() throws IOException {
        output.prompt(requiredName == null ? "Continue? [y/N] " : "Type " + requiredName + " to continue: ");
        String answer = readLine(output.console().in());
        if (!(requiredName == null ? answer.matches("(?i)y|yes") : isRequiredName(answer))) {
            throw new CtlException(ExitCode.CONFIRMATION_NEEDED, "not confirmed; nothing was changed");
        }
    }

    /** Reads without a buffer, which would swallow the answer to a later prompt. */
    private static String readLine(InputStream in) throws IOException {
        byte[] line = new byte[ANSWER_BYTES_MAX];
        int length = 0;
        for (int next = in.read(); next >= 0 && next != '\n' && length < line.length; next = in.read()) {
            line[length++] = (byte) next;
        }
        return new String(line, 0, length, StandardCharsets.UTF_8).trim();
    }
}
