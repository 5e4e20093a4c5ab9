package io.raftkv.architecture;

import static java.util.Map.entry;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.Map;
import java.util.Set;

/**
 * The allowed dependencies between the top-level packages of the agent and its core module.
 *
 * <p>A package may use itself, {@code util} and the packages listed for it. Dependencies are not transitive.
 * {@code main} does the wiring and may use every package.
 */
final class PackageDependencies {
    private static final String ROOT = "io.raftkv.";

    /** Package to the packages that it may use. A package that is not a key here does not belong to the agent. */
    static final Map<String, Set<String>> ALLOWED = Map.ofEntries(
            entry(
                    "http",
                    Set.of(
                            "node",
                            "statemachine",
                            "command",
                            "auth",
                            "metrics",
                            "api",
                            "config",
                            "tls",
                            "audit",
                            "history",
                            "limit")),
            entry(
                    "node",
                    Set.of(
                            "raft",
                            "backup",
                            "snapshot",
                            "rocks",
                            "wal",
                            "statemachine",
                            "command",
                            "disk",
                            "api",
                            "config",
                            "auth",
                            "audit",
                            "datadir",
                            "limit")),
            entry(
                    "offline",
                    Set.of(
                            "node",
                            "raft",
                            "backup",
                            "snapshot",
                            "rocks",
                            "wal",
                            "statemachine",
                            "command",
                            "disk",
                            "api",
                            "datadir",
                            "history")),
            entry("history", Set.of("node", "metrics", "api")),
            entry("raft", Set.of("wal", "statemachine", "snapshot", "command", "disk", "tls")),
            entry("backup", Set.of("snapshot", "wal", "command", "disk", "api")),
            entry("snapshot", Set.of("command", "disk", "api")),
            entry("rocks", Set.of("statemachine", "command", "disk")),
            entry("wal", Set.of("disk")),
            entry("statemachine", Set.of("command")),
            entry("api", Set.of("command")),
            entry("audit", Set.of()),
            entry("auth", Set.of("api")),
            entry("limit", Set.of("api")),
            entry("util", Set.of()),
            entry("command", Set.of()),
            entry("config", Set.of("disk", "tls", "api")),
            entry("restart", Set.of("api")),
            entry("disk", Set.of()),
            entry("metrics", Set.of()),
            entry("datadir", Set.of("disk", "api")),
            entry("tls", Set.of("disk")));

    private static final Set<String> WIRING = Set.of("main");

    private PackageDependencies() {}

    static ArchCondition<JavaClass> useOnlyAllowedPackages() {
        return new ArchCondition<>("use only allowed packages") {
            @Override
            public void check(JavaClass origin, ConditionEvents events) {
                String from = packageOf(origin);
                if (WIRING.contains(from)) {
                    return;
                }
                if (!ALLOWED.containsKey(from)) {
                    events.add(SimpleConditionEvent.violated(
                            origin, origin.getName() + " is in an unlisted package: " + from));
                    return;
                }
                for (Dependency dependency : origin.getDirectDependenciesFromSelf()) {
                    JavaClass target = dependency.getTargetClass().getBaseComponentType();
                    if (target.getName().startsWith(ROOT) && !mayUse(from, packageOf(target))) {
                        events.add(SimpleConditionEvent.violated(
                                dependency,
                                "forbidden dependency from " + from + " to " + packageOf(target) + ": "
                                        + dependency.getDescription()));
                    }
                }
            }
        };
    }

    private static boolean mayUse(String from, String to) {
        return from.equals(to) || to.equals("util") || ALLOWED.get(from).contains(to);
    }

    private static String packageOf(JavaClass javaClass) {
        String below = javaClass.getPackageName().substring(ROOT.length());
        int dot = below.indexOf('.');
        return dot < 0 ? below : below.substring(0, dot);
    }
}
