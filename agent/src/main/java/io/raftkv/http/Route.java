package io.raftkv.http;

import io.raftkv.api.Role;
import io.raftkv.check.Check;
import io.raftkv.http.Route.Endpoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One row of the route table: dispatch, access control, the {@code route} label of metrics and the check of
 * {@code agent/docs/api.md} all read it.
 *
 * @param template the path; a last segment {@code {key}} stands for all that follows
 * @param role that a caller needs
 * @param audience who else may use it
 * @param body whether the request's body is read before the endpoint is called
 * @param work on which thread the endpoint runs, and whether it is turned away under load
 * @param parameters names of the query parameters that it takes; any other is refused
 * @param effect what a caller may conclude when the answer does not come in time
 * @param timeoutMin a longer time limit than {@code limits.request_timeout}, zero for none
 */
record Route(
        String method,
        String template,
        Role role,
        Audience audience,
        boolean body,
        Work work,
        List<String> parameters,
        Effect effect,
        Duration timeoutMin,
        Endpoint endpoint) {

    /** Who may use a route. */
    enum Audience {
        /** Whoever has its role for all keys. */
        ROLE,
        /** And whoever has the cluster token. */
        MEMBERS_TOO,
        /** Also who has the role below some prefix only: the endpoint reaches no other keys ({@link KvAccess}). */
        PER_KEY
    }

    /** How an endpoint is run. */
    enum Work {
        /** On the thread that read the request: it only starts something. */
        IN_PLACE,
        /** On a thread of the pool: it may compute for a millisecond or look at the disk. */
        IN_POOL,
        /** In place, at any load: how an operator finds out about the load. */
        PROBE
    }

    /** Whether the request changes anything. */
    enum Effect {
        READS,
        WRITES
    }

    static Route of(String method, String template, Role role, Endpoint endpoint) {
        return new Route(
                method,
                template,
                role,
                Audience.ROLE,
                false,
                Work.IN_PLACE,
                List.of(),
                Effect.READS,
                Duration.ZERO,
                endpoint);
    }

    Route orClusterMember() {
        return new Route(
                method, template, role, Audience.MEMBERS_TOO, body, work, parameters, effect, timeoutMin, endpoint);
    }

    Route perKey() {
        return new Route(
                method, template, role, Audience.PER_KEY, body, work, parameters, effect, timeoutMin, endpoint);
    }

    Route readingBody() {
        return new Route(method, template, role, audience, true, work, parameters, effect, timeoutMin, endpoint);
    }

    Route run(Work how) {
        return new Route(method, template, role, audience, body, how, parameters, effect, timeoutMin, endpoint);
    }

    Route taking(String... names) {
        return new Route(method, template, role, audience, body, work, List.of(names), effect, timeoutMin, endpoint);
    }

    Route writing() {
        return new Route(method, template, role, audience, body, work, parameters, Effect.WRITES, timeoutMin, endpoint);
    }

    Route atLeast(Duration timeout) {
        return new Route(method, template, role, audience, body, work, parameters, effect, timeout, endpoint);
    }

    /** Whether clients use it for their keys and values, and not operators for the cluster. */
    boolean isData() {
        return template.startsWith("/keys") || template.equals("/batch") || template.equals(RoutePaths.SESSIONS);
    }

    /** Whether a request with this query may wait for a change, for as long as its client wants. */
    boolean waits(String query) {
        return template.equals(RoutePaths.WATCH)
                || (query != null && parameters.contains(QueryParameters.WAIT) && QueryParameters.hasWait(query));
    }

    /** Whether the path after the fixed part is a key. */
    boolean takesKey() {
        return template.endsWith("/{key}");
    }

    /**
     * The code behind a route. Called a second time for the same exchange only if nothing was proposed the first time.
     */
    @FunctionalInterface
    interface Endpoint {
        /**
         * Starts to serve the exchange and returns without waiting. The exchange is answered now, or when a future
         * completes. If this throws an exception, that becomes the answer.
         */
        void serve(Exchange exchange);
    }

    /** Finds the route of a request. Immutable. */
    static final class RouteTable {
        static final String KEY_PREFIX = "/keys/";

        private final List<Route> routes;
        private final Map<String, Map<String, Route>> byPath = new HashMap<>();
        private final Map<String, Route> ofKeys = new LinkedHashMap<>();

        RouteTable(List<Route> routes) {
            this.routes = List.copyOf(routes);
            for (Route route : routes) {
                Map<String, Route> methods = route.takesKey()
                        ? ofKeys
                        : byPath.computeIfAbsent(route.template(), path -> new LinkedHashMap<>());
                Check.argument(methods.put(route.method(), route) == null, "two routes for %s", route);
            }
            for (Map<String, Route> methods : byPath.values()) {
                answerHead(methods);
            }
            answerHead(ofKeys);
        }

        List<Route> routes() {
            return routes;
        }

        /** The routes of a path by method; {@code null} when there is no such path. */
        Map<String, Route> at(String path) {
            return path.startsWith(KEY_PREFIX) ? ofKeys : byPath.get(path);
        }

        /** A server that answers GET answers HEAD (RFC 9110, section 9.1); Jetty leaves the content out. */
        private static void answerHead(Map<String, Route> methods) {
            Route get = methods.get("GET");
            if (get != null) {
                methods.putIfAbsent("HEAD", get);
                if (get.work() == Work.PROBE) {
                    methods.putIfAbsent("OPTIONS", get); // the default method of HAProxy's health checks
                }
            }
        }
    }
}
