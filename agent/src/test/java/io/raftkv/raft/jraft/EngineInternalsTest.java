package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.Replicator;
import io.netty.util.HashedWheelTimer;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Fails if a library upgrade changes a private member that the agent uses. Some are used only during a failure. */
final class EngineInternalsTest {
    private static final Pattern ACCESS = Pattern.compile("EngineInternals\\.(?:field|set|call)\\([^\"]*\"(\\w+)\"");
    private static final Map<Class<?>, List<String>> SIGNATURES = Map.of(
            NodeImpl.class,
            List.of(
                    "readLock: Lock",
                    "writeLock: Lock",
                    "logManager: LogManager",
                    "replicatorGroup: ReplicatorGroup",
                    "electionTimer: RepeatedTimer",
                    "lastLeaderTimestamp: long",
                    "handleElectionTimeout: []",
                    "stepDown: [long, boolean, Status]"),
            Replicator.class,
            List.of("hasSucceeded: boolean", "notifyOnCaughtUp: [int, boolean]"),
            HashedWheelTimer.class,
            List.of("tickDuration: long"));

    @Test
    void shouldFindEveryPrivateMemberWithItsSignature() {
        SIGNATURES.forEach((type, expected) -> assertThat(Stream.concat(
                        Stream.of(type.getDeclaredFields()).map(EngineInternalsTest::signature),
                        Stream.of(type.getDeclaredMethods()).map(EngineInternalsTest::signature)))
                .containsAll(expected));
    }

    @Test
    void shouldUseOnlyMembersThatAreCheckedAndDocumented() throws IOException {
        Set<String> used = new HashSet<>();
        try (Stream<Path> sources = Files.list(Path.of("src/main/java/io/raftkv/raft/jraft"))) {
            for (Path source : sources.toList()) {
                ACCESS.matcher(Files.readString(source)).results().forEach(access -> used.add(access.group(1)));
            }
        }

        assertThat(SIGNATURES.values().stream()
                        .flatMap(List::stream)
                        .map(signature -> signature.split(":")[0]))
                .containsExactlyInAnyOrderElementsOf(used);
        assertThat(Path.of("docs/adr/0001-raft-engine.md"))
                .content()
                .contains(used.stream().map(name -> "`" + name + "`").toList());
    }

    private static String signature(Field field) {
        return field.getName() + ": " + field.getType().getSimpleName();
    }

    private static String signature(Method method) {
        return method.getName() + ": "
                + Stream.of(method.getParameterTypes())
                        .map(Class::getSimpleName)
                        .toList();
    }
}
