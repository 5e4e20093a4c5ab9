package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.TildeExpander;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.disk.TextFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * The {@code --passphrase-file} option. The passphrase itself is never an argument, because other users can read the
 * process list.
 */
public final class PassphraseOption {
    private static final String VARIABLE = "RAFTKVCTL_PASSPHRASE_FILE";
    private static final int CHARACTERS_MIN = 12;

    @Redacted
    @Option(
            names = "--passphrase-file",
            paramLabel = "FILE",
            description =
                    "File whose first line is the recovery kit's passphrase (also: RAFTKVCTL_PASSPHRASE_FILE; default: prompt).")
    private Path file;

    /** Recreates the option from a journaled {@link #file}. A file that no longer exists is ignored. */
    public static PassphraseOption of(String journaled) {
        PassphraseOption option = new PassphraseOption();
        option.file = Optional.ofNullable(journaled)
                .map(Path::of)
                .filter(Files::isRegularFile)
                .orElse(null);
        return option;
    }

    /**
     * Returns the path for an operation journal, or {@code null} if another process could not read the passphrase from
     * it.
     */
    public String file() {
        return file != null && Files.isRegularFile(file) ? file.toAbsolutePath().toString() : null;
    }

    /** Reads an existing kit's passphrase. */
    public char[] read(Invocation invocation) {
        return firstLine(text(invocation));
    }

    /** Reads a new kit's passphrase. A typed passphrase must be repeated. */
    public char[] readNew(Invocation invocation) {
        String text = text(invocation);
        if (text.strip().startsWith("#") && text.strip().lines().count() > 1) {
            throw CtlException.usage(
                    "the passphrase file starts with a comment ('#'), but its first line must be the passphrase",
                    "use a file that contains only the passphrase. Keep this file for any kit that was created with"
                            + " it, because the comment is that kit's passphrase");
        }
        char[] passphrase = firstLine(text);
        if (passphrase.length < CHARACTERS_MIN) {
            throw CtlException.usage(
                    "the passphrase must have at least " + CHARACTERS_MIN + " characters",
                    "use six random words, or a password manager's generator");
        }
        if (source(invocation).isEmpty()
                && !Arrays.equals(
                        passphrase,
                        prompt(invocation, "Repeat the passphrase: ").toCharArray())) {
            throw CtlException.usage("the passphrases do not match");
        }
        return passphrase;
    }

    private Optional<Path> source(Invocation invocation) {
        String variable = invocation.environment().getOrDefault(VARIABLE, "");
        return Optional.ofNullable(file)
                .or(() -> variable.isBlank() ? Optional.empty() : Optional.of(TildeExpander.of(variable)));
    }

    private String text(Invocation invocation) {
        return source(invocation)
                .map(PassphraseOption::readFile)
                .orElseGet(() -> prompt(invocation, "Passphrase of the recovery kit: "));
    }

    private static char[] firstLine(String text) {
        return text.lines().findFirst().orElse("").strip().toCharArray();
    }

    private static String readFile(Path source) {
        try {
            return TextFileReader.read(source);
        } catch (IOException e) {
            // Omit the path, in case it is the passphrase itself.
            throw new CtlException(
                    ExitCode.KEY_NEEDED,
                    "cannot read the passphrase file",
                    "check its path and permissions, and that it is a UTF-8 text file");
        }
    }

    private static String prompt(Invocation invocation, String text) {
        char[] typed = invocation.canPrompt() && System.console() != null
                ? System.console().readPassword("%s", text)
                : null;
        if (typed == null) {
            throw new CtlException(
                    ExitCode.KEY_NEEDED,
                    "the recovery kit's passphrase is required, but input is not interactive",
                    "run the command in a terminal, or set " + VARIABLE + " to a file that contains the passphrase");
        }
        return new String(typed).strip();
    }
}
