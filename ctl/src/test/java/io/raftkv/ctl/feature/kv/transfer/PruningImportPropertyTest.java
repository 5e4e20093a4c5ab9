package io.raftkv.ctl.feature.kv.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.InterceptedCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Syncs random sources beside other writers, kills the sync at random requests, and cuts its input short. */
@Tag("seeded")
final class PruningImportPropertyTest {
    private static final int ROUNDS = 3;
    private static final int NAMES = 12;
    /** Two such values exceed one batch. */
    private static final int LARGE_VALUE_BYTES = 210_000;

    private static final List<String> DIRECTORIES = List.of("", "a/", "a/b c/", "größe/");

    @TempDir
    private Path home;

    private final Set<ExitCode> outcomes = EnumSet.noneOf(ExitCode.class);

    @Test
    void shouldConvergeAndChangeNothingElse() {
        Set<ExitCode> expected = Set.of(ExitCode.OK, ExitCode.PARTIAL, ExitCode.REFUSED, ExitCode.TIMEOUT);
        Campaign.of("pruning import", 8, 300).forEachSeed(() -> outcomes.containsAll(expected), seed -> {
            try (InterceptedCluster cluster = new InterceptedCluster(home)) {
                run(cluster, new SplittableRandom(seed));
            }
        });
        assertThat(outcomes).containsAll(expected);
    }

    private void run(InterceptedCluster cluster, SplittableRandom random) throws IOException {
        Map<String, Long> untouched = new ConcurrentHashMap<>();
        List.of("ap", "app", "app.", "app0", "apple/0").forEach(key -> untouched.put(key, cluster.put(key, "outside")));
        untouched.put("app/lock", cluster.put("app/lock", "held", new KeyTtl.OfSession("7")));
        for (int round = 0; round < ROUNDS; round++) {
            Path tree = Files.createTempDirectory(home, "tree");
            Map<String, String> files = writeTree(tree, random);
            String command = "kv import --prune --prefix app/ --max-delete 12 --yes --dir " + tree;

            Map<String, String> before = cluster.values();
            Map<String, Long> writtenAfterPlan = new ConcurrentHashMap<>();
            SplittableRandom faults = random.split();
            cluster.intercept(request -> {
                if (!request.startsWith("GET") && faults.nextBoolean()) {
                    String key = "app/" + name(faults);
                    writtenAfterPlan.put(key, cluster.put(key, "concurrent"));
                    untouched.put("apple/0", cluster.put("apple/0", "concurrent"));
                }
                return switch (faults.nextInt(12)) {
                    case 0 -> InterceptedCluster.Fate.KILLED_BEFORE;
                    case 1 -> InterceptedCluster.Fate.KILLED_AFTER;
                    default -> InterceptedCluster.Fate.SERVED;
                };
            });
            CtlRun disturbed = cluster.run(command);
            outcomes.add(disturbed.code());
            cluster.intercept(request -> InterceptedCluster.Fate.SERVED);

            Map<String, Long> revisions = cluster.revisions();
            assertThat(revisions).containsAllEntriesOf(untouched);
            writtenAfterPlan.forEach((key, revision) -> assertThat(revisions).containsEntry(key, revision));
            Map<String, String> after = cluster.values();
            if (disturbed.err().contains("the change is atomic")) {
                Predicate<String> imported = key -> !untouched.containsKey(key) && !writtenAfterPlan.containsKey(key);
                assertThat(select(after, imported)).isIn(select(before, imported), select(files, imported));
            }

            assertThat(cluster.run(command).code()).isEqualTo(ExitCode.OK);
            assertThat(select(cluster.values(), key -> !untouched.containsKey(key)))
                    .isEqualTo(select(files, key -> true));
            Map<String, Long> kept = new HashMap<>(revisions);
            kept.keySet()
                    .removeIf(key ->
                            !untouched.containsKey(key) && !after.get(key).equals(files.get(key)));
            assertThat(cluster.revisions()).containsAllEntriesOf(kept);
        }
    }

    @Test
    void shouldWriteNothingIfAPipeIsCutShort() {
        Campaign.of("truncated pipe", 8, 300).forEachSeed(seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            try (InterceptedCluster cluster = new InterceptedCluster(home)) {
                List<String> keys = IntStream.range(0, random.nextInt(2, 8))
                        .mapToObj(i -> "app/" + i)
                        .toList();
                keys.forEach(key -> cluster.put(key, "old"));
                List<String> objects = keys.stream()
                        .map(key -> "{'key':'" + key + "','value':'new'}")
                        .toList();
                List<String> etcdObjects = keys.stream()
                        .map(key -> Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8)))
                        .map(key -> "{'key':'" + key + "','value':'bmV3','mod_revision':2}")
                        .toList();
                String array = "[" + String.join(",\n", objects) + "]";
                String etcd = "{'header':{},'kvs':[" + String.join(",\n", etcdObjects) + "]\n}";
                String csv = "key,value\n" + String.join(",new\n", keys) + ",new";

                for (String source : List.of(array, etcd, csv, String.join("\n", objects))) {
                    // A cut at the end of a line is the likeliest to leave valid input.
                    int lineEnd = source.lastIndexOf('\n');
                    for (int cut : List.of(random.nextInt(source.length()), lineEnd, source.length() - 1)) {
                        String input = source.substring(0, cut);
                        assertThat(syncPipe(cluster, input)).as(input).isIn(ExitCode.USAGE, ExitCode.REFUSED);
                    }
                }
                assertThat(cluster.writes()).isEmpty();
                assertThat(syncPipe(cluster, random.nextBoolean() ? array : etcd))
                        .isEqualTo(ExitCode.OK);
                assertThat(cluster.values().values()).hasSameSizeAs(keys).containsOnly("new");
            }
        });
    }

    private static ExitCode syncPipe(InterceptedCluster cluster, String input) {
        return cluster.setup()
                .input(input.replace('\'', '"'))
                .run("kv import - --prune --prefix app/ --yes".split(" "))
                .code();
    }

    @Test
    void shouldLeaveOneOfTwoConcurrentSourcesOrExitWithPartial() {
        Set<ExitCode> expected = Set.of(ExitCode.OK, ExitCode.PARTIAL, ExitCode.REFUSED);
        Campaign.of("concurrent syncs", 20, 1000).forEachSeed(() -> outcomes.containsAll(expected), seed -> {
            try (InterceptedCluster cluster = new InterceptedCluster(home)) {
                race(cluster, new SplittableRandom(seed));
            }
        });
        assertThat(outcomes).isEqualTo(expected);
    }

    private void race(InterceptedCluster cluster, SplittableRandom random) throws Exception {
        Path one = Files.createTempDirectory(home, "tree");
        Path other = Files.createTempDirectory(home, "tree");
        List<Map<String, Integer>> sources =
                List.of(select(writeTree(one, random), key -> true), select(writeTree(other, random), key -> true));
        String command = "import --prune --prefix app/ --max-delete 12 --dir ";
        try (SteppedCommand first = new SteppedCommand(cluster, home, command + one, "");
                SteppedCommand second = new SteppedCommand(cluster, home, command + other, "")) {
            while (!first.hasExited() || !second.hasExited()) {
                boolean firstIsNext = second.hasExited() || (!first.hasExited() && random.nextBoolean());
                (firstIsNext ? first : second).advance(InterceptedCluster.Fate.SERVED);
            }
            List<ExitCode> codes =
                    List.of(first.result().code(), second.result().code());
            outcomes.addAll(codes);
            if (!codes.contains(ExitCode.PARTIAL)) {
                assertThat(select(cluster.values(), key -> true))
                        .as("after %s", codes)
                        .isIn(sources);
            }
        }
    }

    /** Returns the selected values' hash codes, which keep a failure's message short. */
    private static Map<String, Integer> select(Map<String, String> values, Predicate<String> keys) {
        return values.keySet().stream()
                .filter(keys)
                .collect(Collectors.toMap(key -> key, key -> values.get(key).hashCode()));
    }

    private static Map<String, String> writeTree(Path tree, SplittableRandom random) throws IOException {
        Map<String, String> files = new HashMap<>();
        boolean large = random.nextBoolean();
        for (int i = random.nextInt(NAMES); i >= 0; i--) {
            String name = name(random);
            String value =
                    large && random.nextBoolean() ? "x".repeat(LARGE_VALUE_BYTES) : "\r\n".repeat(random.nextInt(3));
            PruningImportTest.writeFile(tree, name, value);
            files.put("app/" + name, value);
        }
        return files;
    }

    private static String name(SplittableRandom random) {
        int number = random.nextInt(NAMES);
        return DIRECTORIES.get(number % DIRECTORIES.size()) + number;
    }
}
