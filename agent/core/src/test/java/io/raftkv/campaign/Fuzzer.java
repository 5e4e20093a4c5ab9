package io.raftkv.campaign;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.raftkv.util.DaemonThreads;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Passes mutations of valid inputs to a parser. The parser must accept each input or throw the exception that rejects
 * it, and must neither hang nor allocate much memory. A test that uses this class has the tag {@code seeded}.
 */
public final class Fuzzer {
    private static final long ALLOCATED_BYTES_MAX = 32 << 20;
    private static final Duration HANG_TIMEOUT = Duration.ofSeconds(60);
    private static final int TORTURE_SEEDS = 200;
    private static final int REPETITIONS = 4000;
    private static final int REPORTED_BYTES_MAX = 1000;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final Pattern TOKEN = Pattern.compile("\"[^\"]*\"|[0-9]+|[A-Za-z]+|.", Pattern.DOTALL);

    /** Syntax and extreme values of the text formats, separated by spaces. */
    private static final List<String> FRAGMENTS = List.of("""
            null true 0 -1 0.5 1e999 999999999 2147483648 9223372036854775807 18446744073709551616 \
            [ { [] {} [null] {"a": "" "-1s" "9999999999h" "\\ud800" "//" " ' \\ , . : / = % %ff ${ &a *a !!int \0 \n µ\
            """.split(" ", -1));

    /** Extreme lengths and counts of the binary formats. */
    private static final List<String> INTEGERS = List.of("00000000", "04000000", "7fffffff", "80000000", "ffffffff");

    private final String name;
    private final int inputsPerSeed;
    private final List<byte[]> samples;

    /** Parses an input, and may assert properties of the result. */
    @FunctionalInterface
    public interface Parser<T> {
        void parse(T input) throws Exception;
    }

    private Fuzzer(String name, int inputsPerSeed, List<byte[]> samples) {
        this.name = name;
        this.inputsPerSeed = inputsPerSeed;
        this.samples = samples;
    }

    public static Fuzzer of(String name, int inputsPerSeed, byte[]... samples) {
        return new Fuzzer(name, inputsPerSeed, List.of(samples));
    }

    public static Fuzzer of(String name, int inputsPerSeed, String... samples) {
        return new Fuzzer(
                name,
                inputsPerSeed,
                Stream.of(samples).map(text -> text.getBytes(UTF_8)).toList());
    }

    public void runText(Class<? extends Exception> rejection, Parser<String> parser) throws Exception {
        run(rejection, input -> parser.parse(new String(input, UTF_8)));
    }

    /** @param rejection the exception that callers report without a stack trace */
    public void run(Class<? extends Exception> rejection, Parser<byte[]> parser) throws Exception {
        for (byte[] sample : samples) {
            parser.parse(sample); // Also loads the parser's classes, which would count as an allocation.
        }
        ExecutorService thread = Executors.newSingleThreadExecutor(DaemonThreads.factory("fuzzer"));
        try {
            Campaign.of(name, 1, TORTURE_SEEDS).forEachSeed(seed -> {
                RandomGenerator random = new SplittableRandom(seed);
                for (int i = 0; i < inputsPerSeed; i++) {
                    byte[] input = mutate(samples.get(random.nextInt(samples.size())), random);
                    await(thread.submit(() -> check(input, rejection, parser)), input);
                }
            });
        } finally {
            thread.shutdownNow();
        }
    }

    private static Void check(byte[] input, Class<? extends Exception> rejection, Parser<byte[]> parser)
            throws Exception {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        try {
            parser.parse(input);
        } catch (Exception e) {
            if (!rejection.isInstance(e)) {
                throw e;
            }
        }
        long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
        assertThat(allocated).as("allocated bytes").isLessThan(ALLOCATED_BYTES_MAX);
        return null;
    }

    private static void await(Future<Void> check, byte[] input) throws InterruptedException {
        try {
            check.get(HANG_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new AssertionError("the parser hangs on " + describe(input), e);
        } catch (ExecutionException e) {
            throw new AssertionError(e.getCause() + " on " + describe(input), e.getCause());
        }
    }

    private static String describe(byte[] input) {
        String start = new String(input, 0, Math.min(input.length, REPORTED_BYTES_MAX), ISO_8859_1);
        return input.length + " bytes: " + start.replaceAll("[^ -~\n]", "?");
    }

    /** Returns a copy with one to three changes. */
    public static byte[] mutate(byte[] valid, RandomGenerator random) {
        // With ISO 8859-1, each character is one byte.
        StringBuilder bytes = new StringBuilder(new String(valid, ISO_8859_1));
        for (int left = random.nextInt(1, 4); left > 0 && !bytes.isEmpty(); left--) {
            change(bytes, random);
        }
        return bytes.toString().getBytes(ISO_8859_1);
    }

    private static void change(StringBuilder bytes, RandomGenerator random) {
        int at = random.nextInt(bytes.length());
        int end = Math.min(bytes.length(), at + random.nextInt(1, 20));
        String fragment = new String(pick(FRAGMENTS, random).getBytes(UTF_8), ISO_8859_1);
        switch (random.nextInt(12)) {
            case 0, 1, 2 -> bytes.setCharAt(at, (char) (bytes.charAt(at) ^ (1 << random.nextInt(8))));
            case 3 ->
                bytes.replace(
                        at,
                        at + Integer.BYTES,
                        new String(HexFormat.of().parseHex(pick(INTEGERS, random)), ISO_8859_1));
            case 4 -> bytes.setLength(at);
            case 5 -> bytes.delete(at, end);
            case 6 -> bytes.insert(random.nextInt(bytes.length()), bytes.substring(at, end));
            // Rare long repetitions find deep recursion and quadratic algorithms.
            case 7 -> bytes.insert(at, fragment.repeat(random.nextInt(5) == 0 ? REPETITIONS / fragment.length() : 1));
            default -> {
                MatchResult token =
                        pick(TOKEN.matcher(bytes.toString()).results().toList(), random);
                bytes.replace(token.start(), token.end(), fragment);
            }
        }
    }

    private static <T> T pick(List<T> choices, RandomGenerator random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
