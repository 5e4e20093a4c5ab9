package io.raftkv.ctl.feature.kv.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.InterceptedCluster;
import io.raftkv.ctl.testing.InterceptedCluster.Fate;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs moves, copies and imports against each other, one request at a time, and kills them at random writes. Every
 * value is unique. A value may disappear from the cluster only from keys that the running command was told to replace.
 */
@Tag("seeded")
final class ConcurrentTransferPropertyTest {
    private static final List<String> PREFIXES = List.of("a/", "b/", "c/");
    private static final List<String> NAMES = List.of("1", "2", "3");
    private static final int COMMANDS = 3;
    /** Values of this size are batched in pairs, so three need two requests. */
    private static final int LARGE_VALUE_BYTES = 150_000;

    @TempDir
    private Path home;

    private final Set<ExitCode> outcomes = EnumSet.noneOf(ExitCode.class);
    private int values;

    private record Command(String arguments, String input, Predicate<String> mayReplace) {}

    @Test
    void shouldLoseNoValueThatNoCommandMeantToDelete() {
        Set<ExitCode> expected = Set.of(ExitCode.OK, ExitCode.PARTIAL, ExitCode.REFUSED, ExitCode.TIMEOUT);
        Campaign.of("concurrent transfers", 60, 3000).forEachSeed(() -> outcomes.containsAll(expected), seed -> {
            try (InterceptedCluster cluster = new InterceptedCluster(home)) {
                run(cluster, new Random(new SplittableRandom(seed).nextLong()));
            }
        });
        assertThat(outcomes).containsAll(expected).doesNotContain(ExitCode.USAGE, ExitCode.FAILURE);
    }

    private void run(InterceptedCluster cluster, Random random) throws Exception {
        fill(cluster, random);
        Map<SteppedCommand, Command> clients = new LinkedHashMap<>();
        List<String> history = new ArrayList<>();
        try {
            for (int i = 0; i < COMMANDS; i++) {
                Command command = command(random);
                clients.put(new SteppedCommand(cluster, home, command.arguments(), command.input()), command);
            }
            List<SteppedCommand> running = new ArrayList<>(clients.keySet());
            while (!running.isEmpty()) {
                SteppedCommand client = running.get(random.nextInt(running.size()));
                boolean kill = !client.request().startsWith("GET") && random.nextInt(6) == 0;
                Fate fate = !kill ? Fate.SERVED : random.nextBoolean() ? Fate.KILLED_BEFORE : Fate.KILLED_AFTER;
                history.add(clients.get(client).arguments() + ": " + client.request() + " " + fate);
                Map<String, String> before = read(cluster.fake);

                client.advance(fate);

                Map<String, String> after = read(cluster.fake);
                assertThat(before.keySet())
                        .as("keys whose value was lost in%n%s%n", String.join("\n", history))
                        .filteredOn(key -> !after.containsValue(before.get(key)))
                        .allMatch(clients.get(client).mayReplace());
                if (client.hasExited()) {
                    outcomes.add(client.result().code());
                    running.remove(client);
                }
            }
        } finally {
            clients.keySet().forEach(SteppedCommand::close);
        }
    }

    /** Fills the first prefix, and makes the second a partial or complete copy, as an interrupted move does. */
    private void fill(InterceptedCluster cluster, Random random) {
        String padding = random.nextBoolean() ? "" : " ".repeat(LARGE_VALUE_BYTES);
        for (String name : NAMES) {
            String value = newValue() + padding;
            cluster.put("a/" + name, value);
            if (random.nextBoolean()) {
                cluster.put("b/" + name, random.nextInt(4) == 0 ? newValue() + padding : value);
            }
        }
    }

    private String newValue() {
        return "v" + values++;
    }

    private Command command(Random random) {
        List<String> prefixes = new ArrayList<>(random.nextInt(4) == 0 ? PREFIXES : PREFIXES.subList(0, 2));
        Collections.shuffle(prefixes, random);
        String name = NAMES.get(random.nextInt(NAMES.size()));
        if (random.nextInt(5) == 0) {
            String prefix = prefixes.get(0);
            String input = "[{\"key\":\"" + prefix + name + "\",\"value\":\"" + newValue() + "\"}]";
            return switch (random.nextInt(3)) {
                case 0 -> new Command("import --skip-existing", input, key -> false);
                case 1 -> new Command("import", input, key -> key.equals(prefix + name));
                default -> new Command("import --prune --prefix " + prefix, input, key -> key.startsWith(prefix));
            };
        }
        boolean oneKey = random.nextInt(4) == 0;
        boolean overwrite = random.nextBoolean();
        String source = prefixes.get(0) + (oneKey ? name : "");
        String target = prefixes.get(1) + (oneKey ? name : "");
        return new Command(
                (random.nextInt(4) == 0 ? "copy " : "move ") + source + " " + target + (oneKey ? "" : " --prefix")
                        + (overwrite ? " --overwrite" : ""),
                "",
                key -> overwrite && key.startsWith(target));
    }

    private static Map<String, String> read(FakeCluster cluster) {
        Map<String, String> all = new TreeMap<>();
        for (String prefix : PREFIXES) {
            NAMES.forEach(name -> all.compute(prefix + name, (key, absent) -> cluster.value(key)));
        }
        return all;
    }
}
