package io.raftkv.ctl.base.cluster;

import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Changes a context's inventory together with the nodes' endpoints. Other endpoints, such as load balancers, are kept.
 */
public final class InventoryEditor {
    private InventoryEditor() {}

    /**
     * Returns the changed context.
     *
     * @param changed the entries to add or replace
     * @param removed the IDs of the entries to remove
     */
    public static Context apply(Context context, List<NodeEntry> changed, List<String> removed) {
        Map<String, NodeEntry> nodes = new LinkedHashMap<>();
        context.nodes().forEach(node -> nodes.put(node.id(), node));
        removed.forEach(nodes::remove);
        changed.forEach(node -> nodes.put(node.id(), node));
        List<String> before = context.nodes().stream().map(NodeEntry::http).toList();
        List<String> after = nodes.values().stream().map(NodeEntry::http).toList();
        List<String> endpoints = new ArrayList<>(context.endpoints());
        endpoints.removeIf(url -> contains(before, url) && !contains(after, url));
        for (String url : after) {
            if (!contains(before, url) && !contains(endpoints, url)) {
                endpoints.add(url);
            }
        }
        return context.withEndpoints(endpoints.isEmpty() ? after : endpoints).withNodes(List.copyOf(nodes.values()));
    }

    private static boolean contains(List<String> urls, String url) {
        return urls.stream().map(Endpoint::parse).anyMatch(Endpoint.parse(url)::equals);
    }
}
