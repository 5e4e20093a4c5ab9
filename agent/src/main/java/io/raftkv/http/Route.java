package io.raftkv.http;

import io.raftkv.api.Role;
import io.raftkv.http.endpoint.AuthorizingKvService;
import java.time.Duration;
import java.util.List;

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
public record Route(
        String method,
        String template,
        Role role,
        Route.Audience audience,
        boolean body,
        EndpointExecution work,
        List<String> parameters,
        RouteEffect effect,
        Duration timeoutMin,
        RouteHandler endpoint) {

    /** Who may use a route. */
    enum Audience {
        /** Whoever has its role for all keys. */
        ROLE,
        /** And whoever has the cluster token. */
        MEMBERS_TOO,
        /** Also who has the role below some prefix only: the endpoint reaches no other keys ({@link AuthorizingKvService}). */
        PER_KEY
    }

    public static Route of(String method, String template, Role role, RouteHandler routeHandler) {
        return new Route(
                method,
                template,
                role,
                Audience.ROLE,
                false,
                EndpointExecution.IN_PLACE,
                List.of(),
                RouteEffect.READS,
                Duration.ZERO,
                routeHandler);
    }

    public Route orClusterMember() {
        return new Route(
                method, template, role, Audience.MEMBERS_TOO, body, work, parameters, effect, timeoutMin, endpoint);
    }

    public Route perKey() {
        return new Route(
                method, template, role, Audience.PER_KEY, body, work, parameters, effect, timeoutMin, endpoint);
    }

    public Route withBody() {
        return new Route(method, template, role, audience, true, work, parameters, effect, timeoutMin, endpoint);
    }

    public Route withExecution(EndpointExecution mode) {
        return new Route(method, template, role, audience, body, mode, parameters, effect, timeoutMin, endpoint);
    }

    public Route withParameters(String... names) {
        return new Route(method, template, role, audience, body, work, List.of(names), effect, timeoutMin, endpoint);
    }

    public Route writing() {
        return new Route(
                method, template, role, audience, body, work, parameters, RouteEffect.WRITES, timeoutMin, endpoint);
    }

    public Route withMinTimeout(Duration timeout) {
        return new Route(method, template, role, audience, body, work, parameters, effect, timeout, endpoint);
    }

    /** Whether clients use it for their keys and values, and not operators for the cluster. */
    boolean isData() {
        return template.startsWith("/keys") || template.equals("/batch") || template.equals(RoutePaths.SESSIONS);
    }

    /** Whether a request with this query may wait for a change, for as long as its client wants. */
    boolean mayWait(String query) {
        return template.equals(RoutePaths.WATCH)
                || (query != null && parameters.contains(QueryParameters.WAIT) && QueryParameters.hasWait(query));
    }

    /** Whether the path after the fixed part is a key. */
    boolean hasKeyInPath() {
        return template.endsWith("/{key}");
    }
}
