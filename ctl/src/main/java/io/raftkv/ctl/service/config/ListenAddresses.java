package io.raftkv.ctl.service.config;

import io.raftkv.config.LoopbackPorts;
import io.raftkv.ctl.base.cluster.AgentVersions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Keeps a node's ports on the network through a change after which they would be {@link LoopbackPorts}. */
public final class ListenAddresses {
    private ListenAddresses() {}

    /** Returns the keys of the ports that an agent of this version keeps on loopback. */
    public static Set<String> onLoopback(String version, Function<String, Optional<String>> settings) {
        return AgentVersions.isOlder(version, LoopbackPorts.FIRST_VERSION)
                ? Set.of()
                : LoopbackPorts.of(settings).byKey().keySet();
    }

    /**
     * Returns the edits that open each port that a change would leave on loopback.
     *
     * @param except the keys of the ports that must stay there
     */
    public static List<ConfigEdit> keepReachable(
            Function<String, Optional<String>> before, List<ConfigEdit> change, Set<String> except) {
        Map<String, Optional<String>> changed = new HashMap<>();
        change.forEach(edit -> changed.put(edit.key(), Optional.ofNullable(edit.value())));
        List<ConfigEdit> edits = new ArrayList<>();
        LoopbackPorts.of(key -> changed.getOrDefault(key, before.apply(key)))
                .on(LoopbackPorts.ALL_INTERFACES)
                .forEach((key, address) -> edits.add(new ConfigEdit(key, address)));
        edits.removeIf(edit -> except.contains(edit.key()));
        return edits;
    }
}
