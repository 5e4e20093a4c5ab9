package io.raftkv.ctl.cli;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The environment and signal state with which raftkvctl was called. The launcher saves them before its shell and the JVM change
 * them. Without the launcher, this is the JVM's environment, with no signal blocked or ignored.
 */
public record CallerState(Map<String, String> environment, List<Integer> blockedSignals, List<Integer> ignoredSignals) {
    private static final String SAVED = "_RAFTKVCTL_CALLER_";
    /** The C library reserves these signals for its threads. */
    private static final List<Integer> RESERVED_SIGNALS = List.of(32, 33);

    public static CallerState ofThisProcess() {
        return new CallerState(savedEnvironment(), savedSignals("SigBlk"), savedSignals("SigIgn"));
    }

    private static Map<String, String> savedEnvironment() {
        if (System.getenv(SAVED + 0) == null) {
            return System.getenv();
        }
        StringBuilder encoded = new StringBuilder();
        for (int part = 0; System.getenv(SAVED + part) != null; part++) {
            encoded.append(System.getenv(SAVED + part));
        }
        String entries = new String(Base64.getDecoder().decode(encoded.toString()), StandardCharsets.UTF_8);
        Map<String, String> environment = new HashMap<>();
        for (String entry : entries.split("\0", -1)) {
            int separator = entry.indexOf('=');
            if (separator > 0) {
                environment.putIfAbsent(entry.substring(0, separator), entry.substring(separator + 1));
            }
        }
        return environment;
    }

    /** Returns the signal numbers in one field of {@code /proc/PID/status}. */
    private static List<Integer> savedSignals(String field) {
        Matcher line = Pattern.compile(field + ":\\s*(\\p{XDigit}{16})")
                .matcher(System.getenv().getOrDefault(SAVED + "SIGNALS", ""));
        long mask = line.find() ? Long.parseUnsignedLong(line.group(1), 16) : 0;
        return IntStream.rangeClosed(1, Long.SIZE)
                .filter(signal -> (mask & (1L << (signal - 1))) != 0 && !RESERVED_SIGNALS.contains(signal))
                .boxed()
                .toList();
    }
}
