package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.LearnedClusterIds;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.BestEffort;
import io.raftkv.ctl.base.output.CtlException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The protection of the cluster that a command is about to change. A cluster is protected if any context of it is,
 * whichever context or variable has addressed it. The only exception is {@code --endpoints} without a context, which
 * scripts have always used to change a cluster without confirmation.
 *
 * @param requiredName the protected context's name, which the operator must type
 * @param notes the plan's lines on how the cluster was addressed
 */
record ClusterProtection(Optional<String> requiredName, List<String> notes) {

    static final ClusterProtection NONE = new ClusterProtection(Optional.empty(), List.of());

    static ClusterProtection of(Invocation invocation) {
        Context context = invocation.context();
        List<Context> stored =
                BestEffort.get(() -> invocation.contextStore().contexts()).orElse(List.of());
        List<String> notes = new ArrayList<>();
        Optional<String> override = invocation.globalOptions().endpointsOverride(invocation.environment());
        Optional<Context> own = stored.stream()
                .filter(each -> each.name().equals(context.name()))
                .findFirst();
        boolean redirected = override.isPresent()
                && own.filter(each -> !each.endpoints().equals(context.endpoints()))
                        .isPresent();
        if (redirected) {
            notes.add("ENDPOINTS: " + override.get() + " replaces the endpoints of context " + context.name() + " with "
                    + String.join(", ", context.endpoints()));
        }
        invocation.learnClusterId();
        Optional<String> ownName = Optional.of(context.name()).filter(name -> context.isProtected());
        if (ownName.isPresent() && !redirected) {
            return new ClusterProtection(ownName, notes);
        }
        List<String> protecting = protectingContexts(invocation, stored);
        if (protecting.isEmpty() || protecting.contains(context.name())) {
            return new ClusterProtection(ownName, notes);
        }
        String fact = "this is the cluster of the protected context " + protecting.get(0);
        if (own.isEmpty() && override.equals(Optional.of(GlobalOptions.ENDPOINTS_OPTION))) {
            invocation.warn(fact + ", but its protection does not apply to --endpoints without a context");
            return new ClusterProtection(Optional.empty(), notes);
        }
        notes.add("PROTECTED: " + fact);
        return new ClusterProtection(Optional.of(protecting.get(0)), notes);
    }

    /** Returns the names of the protected contexts that share an address or their cluster ID with the command. */
    private static List<String> protectingContexts(Invocation invocation, List<Context> stored) {
        Context target = invocation.context();
        LearnedClusterIds learned = LearnedClusterIds.of(invocation.environment());
        List<Context> candidates = stored.stream()
                .filter(Context::isProtected)
                .map(each -> each.withClusterId(learned.expected(each)))
                .toList();
        Set<String> addresses = authorities(target.endpoints().stream());
        List<String> byAddress = candidates.stream()
                .filter(each -> !Collections.disjoint(
                        addresses,
                        authorities(Stream.concat(
                                each.endpoints().stream(), each.nodes().stream().map(NodeEntry::http)))))
                .map(Context::name)
                .toList();
        boolean hasOtherId = candidates.stream()
                .anyMatch(each -> each.clusterId().isPresent() && !each.name().equals(target.name()));
        if (!byAddress.isEmpty() || !hasOtherId) {
            return byAddress;
        }
        Optional<String> id = invocation.identifyCluster();
        if (id.isEmpty()) {
            invocation.warn("no node has reported its cluster ID, so it is unknown whether another context protects"
                    + " this cluster");
        }
        return candidates.stream()
                .filter(each -> id.isPresent() && id.equals(each.clusterId()))
                .map(Context::name)
                .toList();
    }

    private static Set<String> authorities(Stream<String> urls) {
        return urls.map(ClusterProtection::authority).collect(Collectors.toSet());
    }

    private static String authority(String url) {
        try {
            return Endpoint.parse(url).authority().toLowerCase(Locale.ROOT);
        } catch (CtlException malformed) {
            return url; // a mistake in another context must not fail this command
        }
    }
}
