package io.raftkv.ctl.testing;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.RaftkvCtl;
import io.raftkv.ctl.base.output.Console;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The exit status, standard output and standard error of an in-process run of {@code raftkvctl}. */
public record CtlRun(int status, byte[] outBytes, String err) {

    public ExitCode code() {
        return Stream.of(ExitCode.values())
                .filter(code -> code.value() == status)
                .findFirst()
                .orElseThrow(() -> new AssertionError("exit status " + status + ": " + err));
    }

    public String out() {
        return new String(outBytes, StandardCharsets.UTF_8);
    }

    public List<String> outLines() {
        return out().lines().toList();
    }

    /** Prepares an isolated run that uses the given home directory and ignores the current user's configuration. */
    public static Setup with(Path home) {
        return new Setup(home);
    }

    public static final class Setup {
        private final Map<String, String> environment = new HashMap<>();
        private byte[] input = new byte[0];
        private boolean terminal;

        private Setup(Path home) {
            environment.put("XDG_CONFIG_HOME", home.resolve("config").toString());
            environment.put("HOME", home.toString());
            // Otherwise the AWS SDK would query the EC2 instance metadata service.
            environment.put("AWS_EC2_METADATA_DISABLED", "true");
        }

        public Setup environment(String name, String value) {
            environment.put(name, value);
            return this;
        }

        public Setup endpoints(String urls) {
            return environment("RAFTKVCTL_ENDPOINTS", urls);
        }

        public Setup input(String text) {
            return input(text.getBytes(StandardCharsets.UTF_8));
        }

        public Setup input(byte[] bytes) {
            input = bytes;
            return this;
        }

        /** Simulates an interactive terminal on all three standard streams. */
        public Setup terminal() {
            terminal = true;
            return this;
        }

        public CtlRun run(String... arguments) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            ByteArrayOutputStream err = new ByteArrayOutputStream();
            Console console = new Console(
                    new ByteArrayInputStream(input),
                    new PrintStream(out, false, StandardCharsets.UTF_8),
                    new PrintStream(err, true, StandardCharsets.UTF_8),
                    terminal,
                    terminal,
                    terminal);
            int status = RaftkvCtl.run(new ArrayList<>(List.of(arguments)), environment, console);
            return new CtlRun(status, out.toByteArray(), err.toString(StandardCharsets.UTF_8));
        }
    }
}
