package io.raftkv.http.dispatch;

import io.raftkv.http.EndpointExecutionMode;
import io.raftkv.http.Route;
import io.raftkv.util.Check;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Finds the route of a request. Immutable. */
public final class RouteTable {
    public static final String KEY_PREFIX = "/keys/";

    private final List<Route> routes;
    private final Map<String, Map<String, Route>> byPath = new HashMap<>();
    private final Map<String, Map<String, Route>> byPrefix = new LinkedHashMap<>();

    public RouteTable(List<Route> routes) {
        this.routes = List.copyOf(routes);
        for (Route route : routes) {
            Map<String, Route> methods = route.hasPathVariable()
                    ? byPrefix.computeIfAbsent(route.pathBeforeVariable(), prefix -> new LinkedHashMap<>())
                    : byPath.computeIfAbsent(route.template(), path -> new LinkedHashMap<>());
            Check.argument(methods.put(route.method(), route) == null, "two routes for %s", route);
        }
        for (Map<String, Route> methods : byPath.values()) {
            addImplicitMethods(methods);
        }
        byPrefix.values().forEach(RouteTable::addImplicitMethods);
    }

    public List<Route> routes() {
        return routes;
    }

    /** Returns a path's routes by method, or {@code null} if the path is unknown. */
    Map<String, Route> routesFor(String path) {
        for (Map.Entry<String, Map<String, Route>> prefixed : byPrefix.entrySet()) {
            if (path.startsWith(prefixed.getKey())) {
                return prefixed.getValue();
            }
        }
        return byPath.get(path);
    }

    /** Adds HEAD for every GET route (RFC 9110, section 9.1). Jetty omits the content. */
    private static void addImplicitMethods(Map<String, Route> methods) {
        Route get = methods.get("GET");
        if (get != null) {
            methods.putIfAbsent("HEAD", get);
            if (get.execution() == EndpointExecutionMode.PROBE) {
                methods.putIfAbsent("OPTIONS", get); // the default method of HAProxy's health checks
            }
        }
    }
}
