package io.raftkv.simulation;

import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.node.NodeDescription;
import io.raftkv.node.bootstrap.AgentFormats;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Delivers hellos. It drops, delays and reorders them, and lets a restored copy respond at a machine's URL. */
final class HelloNetwork {
    private final World world;
    private final List<Runnable> inTransit = new ArrayList<>();
    private final Map<String, PeerHello> copies = new HashMap<>();
    private int faultPercent;
    private long responses;

    HelloNetwork(World world) {
        this.world = world;
    }

    void faultPercent(int percent) {
        faultPercent = percent;
    }

    /** Runs the action with faults disabled, so every new hello gets an immediate response. */
    void reliably(Runnable action) {
        int before = faultPercent;
        faultPercent = 0;
        action.run();
        faultPercent = before;
    }

    /** Serves a restored copy, which has the cluster's ID and an epoch of its own, at the machine's URL. */
    void serveCopy(Machine host, String nodeId, String clusterId, long epoch, boolean leads) {
        NodeDescription node = new NodeDescription(
                nodeId,
                host.address().toString(),
                host.url(),
                world.newId().toString(),
                1,
                "simulated",
                AgentFormats.READABLE);
        copies.put(
                host.url(),
                new PeerHello(
                        node,
                        clusterId,
                        epoch,
                        leads ? "Leader" : "Follower",
                        0,
                        null,
                        null,
                        false,
                        false,
                        false,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null));
        world.recordEvent("a copy serves as " + nodeId + " at " + host.url() + (leads ? ", and leads" : ""));
    }

    boolean hasCopyAt(Machine host) {
        return copies.containsKey(host.url());
    }

    void stopCopies() {
        if (!copies.isEmpty()) {
            world.recordEvent("the copies stop");
        }
        copies.clear();
    }

    CompletableFuture<PeerHello> send(Machine from, String url, PeerHello request) {
        CompletableFuture<PeerHello> result = new CompletableFuture<>();
        // The bootstrap check has no epoch, and is exempt from faults: it treats an unreachable node as absent, which
        // start-rules.md lists as a limitation.
        boolean faulty = request.epoch() > 0 && world.random().nextInt(100) < faultPercent;
        int process = from.process();
        transmit(
                faulty,
                result,
                () -> respond(url, request)
                        .map(response -> new HelloExchange(url, request, response, ++responses))
                        .ifPresentOrElse(
                                exchange -> {
                                    from.fencing().onResponseCreated(exchange);
                                    transmit(faulty, result, () -> deliver(from, process, exchange, result));
                                },
                                () -> result.completeExceptionally(new IOException("no agent at " + url))));
        return result;
    }

    /** Delivers one delayed request or response, in any order. Returns false if there is none. */
    boolean deliverOne() {
        if (inTransit.isEmpty()) {
            return false;
        }
        inTransit.remove(world.random().nextInt(inTransit.size())).run();
        return true;
    }

    private void transmit(boolean faulty, CompletableFuture<PeerHello> result, Runnable arrival) {
        int faultRoll = faulty ? world.random().nextInt(6) : 0;
        if (faultRoll < 2) {
            arrival.run();
        } else if (faultRoll < 5) {
            inTransit.add(arrival);
        } else {
            result.completeExceptionally(new IOException("timed out"));
        }
    }

    private Optional<PeerHello> respond(String url, PeerHello request) {
        if (copies.containsKey(url)) {
            return Optional.of(copies.get(url));
        }
        return world.runningAt(url)
                .filter(target -> !target.id().equals(request.nodeId()))
                .map(target -> {
                    PeerHello response = target.node().hello(request);
                    return target.isPowerCut() ? null : response;
                });
    }

    private void deliver(Machine to, int process, HelloExchange exchange, CompletableFuture<PeerHello> result) {
        if (to.process() == process && !to.isPowerCut()) {
            to.fencing().onResponseDelivered(exchange);
            result.complete(exchange.response());
        }
    }
}
