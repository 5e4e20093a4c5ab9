package io.raftkv.ctl.feature.access;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.access.TokenApi;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.cli.OptionValueParser;
import io.raftkv.ctl.cli.PassphraseOption;
import io.raftkv.ctl.cli.RepositoryNameCompletions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments of {@code access offboard}. */
final class OffboardingOptions {
    private static final Duration OVERLAP_MAX = Duration.ofDays(365);
    private static final String OVERLAP_DEFAULT = "7d";

    @Option(
            names = "--kit",
            required = true,
            paramLabel = "FILE",
            description = "Write the new recovery kit to this file. Use a new passphrase.")
    private Path kit;

    @Option(
            names = "--finish",
            description = "Confirm that the clients are updated, invalidate all old secrets, and create a backup.")
    private boolean finish;

    @Option(
            names = "--rotate",
            paramLabel = "TOKEN",
            description = "Rotate this token, because an application uses it. Repeatable.")
    private List<String> rotated = List.of();

    @Option(names = "--revoke", paramLabel = "TOKEN", description = "Revoke this token. Repeatable.")
    private List<String> revoked = List.of();

    @Option(names = "--all-tokens", description = "Replace every token, regardless of who issued it.")
    private boolean allTokens;

    @Option(
            names = "--overlap",
            paramLabel = "TIME",
            description = "How long a rotated token's previous secret stays valid without --finish (default: 7d).")
    private String overlapText = OVERLAP_DEFAULT;

    @Option(
            names = "--repo",
            paramLabel = "REPO",
            completionCandidates = RepositoryNameCompletions.class,
            description = "A named repository of this cluster. Repeatable (default: all that are empty or contain"
                    + " its backups).")
    private List<String> repositories = List.of();

    @Option(
            names = "--manual-done",
            description = "Confirm that you have replaced the credentials that this command cannot rotate, such as an"
                    + " external CA.")
    private boolean manualDone;

    @Parameters(
            paramLabel = "NAME",
            arity = "1..*",
            description = "The person's user or token names. 'bob' also matches 'bob@HOST'.")
    private List<String> names;

    /** Checks the arguments that do not depend on the cluster. */
    void validate() {
        for (String name :
                Stream.of(names, rotated, revoked).flatMap(List::stream).toList()) {
            if (!TokenApi.NAME.matcher(TokenCommand.requireNotSecret(name)).matches()) {
                throw CtlException.usage("'" + name + "' is not a valid name", "raftkvctl token list");
            }
        }
        if (!Collections.disjoint(rotated, revoked)) {
            throw CtlException.usage("a token cannot be both rotated and revoked");
        }
        if (overlap().compareTo(OVERLAP_MAX) > 0) {
            throw CtlException.usage("--overlap must not exceed " + HumanDuration.format(OVERLAP_MAX));
        }
    }

    /** Adds the names and token choices to those of earlier runs. */
    OffboardingState applyTo(OffboardingState earlier, TokenOrigins origins) {
        OffboardingState state = allTokens ? earlier.withAllTokens() : earlier;
        for (String name : names) {
            if (state.names().add(name)
                    && !state.allTokens()
                    && origins.names().stream().noneMatch(known -> OffboardingState.matches(name, known))) {
                throw CtlException.notFound(
                        "no token belongs to '" + name + "' or was issued under that name",
                        "check the name: raftkvctl token list; if the person used only shared credentials, add"
                                + " --all-tokens");
            }
        }
        rotated.forEach(name -> decide(state, origins, name, TokenAction.ROTATE));
        revoked.forEach(name -> decide(state, origins, name, TokenAction.REVOKE));
        return state;
    }

    private static void decide(OffboardingState state, TokenOrigins origins, String name, TokenAction action) {
        origins.find(name).ifPresent(token -> state.decide(token, action));
        if (!state.decisions().containsKey(name)) {
            throw CtlException.notFound("there is no token '" + name + "'", "raftkvctl token list");
        }
    }

    /** Returns the command line for the next run. It omits the choices that {@link OffboardingState} stores. */
    String commandLine(String context, PassphraseOption passphrase, boolean finishing) {
        List<String> words =
                new ArrayList<>(List.of(person(), "--kit", kit.toAbsolutePath().toString()));
        if (finishing) {
            words.add("--finish");
        } else if (!overlapText.equals(OVERLAP_DEFAULT)) {
            words.addAll(List.of("--overlap", overlapText));
        }
        if (manualDone) {
            words.add("--manual-done");
        }
        Optional.ofNullable(passphrase.file()).ifPresent(file -> words.addAll(List.of("--passphrase-file", file)));
        words.addAll(List.of("--context", context));
        return command("raftkvctl access offboard %s", words);
    }

    /** Returns the name that identifies the offboarding across runs. */
    String person() {
        return names.get(0);
    }

    Path kit() {
        return kit;
    }

    boolean finish() {
        return finish;
    }

    Duration overlap() {
        Duration overlap = OptionValueParser.duration("--overlap", overlapText);
        return finish ? Duration.ZERO : overlap;
    }

    List<String> repositories() {
        return repositories;
    }

    boolean manualDone() {
        return manualDone;
    }
}
