package io.raftkv.ctl.cli;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs a user's command through GNU {@code env}. This sets the signal state, which Java cannot do, and restores the
 * variables that an intermediate shell would change or drop.
 */
record GnuEnvCommandWrapper(Path path) {
    private static final String CARRIER = "_RAFTKVCTL_V";
    private static final char UNDECODABLE = '\uFFFD';

    /** Returns empty if {@code env} lacks the necessary options, as in BusyBox and in coreutils before 8.31. */
    static Optional<GnuEnvCommandWrapper> find() {
        return ExecutableSearch.find("env", "/usr/bin:/bin")
                .map(GnuEnvCommandWrapper::new)
                .filter(GnuEnvCommandWrapper::isSupported);
    }

    private boolean isSupported() {
        ProcessBuilder probe = new ProcessBuilder(path.toString(), "--default-signal", "--block-signal=1", "-S", "-i")
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD);
        try {
            return probe.start().onExit().join().exitValue() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Returns the arguments that must precede {@code program}. Moves each variable of {@code environment} into a numbered one
     * that {@code env} expands, so that no value appears in the process list.
     */
    List<String> wrap(Path program, CallerState caller, Map<String, String> environment) {
        StringBuilder assignments = new StringBuilder("-i --");
        Map<String, String> carriers = new HashMap<>();
        Map.copyOf(environment).forEach((name, value) -> {
            if (value.indexOf(UNDECODABLE) >= 0 && name.matches("[A-Za-z_]\\w*")) {
                // Java preserves bytes that are not UTF-8 only in variables that it inherited.
                assignments.append(" " + name + "=${" + name + "}");
            } else {
                String carrier = CARRIER + carriers.size();
                carriers.put(carrier, name + "=" + value);
                assignments.append(" ${" + carrier + "}");
                environment.remove(name);
            }
        });
        environment.putAll(carriers);

        List<String> arguments = new ArrayList<>(List.of(path.toString(), "--default-signal"));
        caller.ignoredSignals().forEach(signal -> arguments.add("--ignore-signal=" + signal));
        caller.blockedSignals().forEach(signal -> arguments.add("--block-signal=" + signal));
        arguments.addAll(List.of("-S", assignments.toString()));
        if (program.toString().contains("=")) { // env would read the path as one more assignment
            arguments.addAll(List.of(path.resolveSibling("nice").toString(), "-n", "0"));
        }
        return arguments;
    }
}
