package io.raftkv.http;

import io.raftkv.api.Role;
import io.raftkv.http.endpoint.AuthorizingKvService;
import java.time.Duration;
import java.util.List;

/**
 * An entry in the route table, used for dispatch, access control, the {@code route} metric label and the check of
 * {@code agent/docs/api.md}.
 *
 * @param template the path; a final {@code {key}} segment matches the rest of the path
 * @param role the role that a caller needs
 * @param audience the other callers that may use the route
 * @param body whether the request body is read before the endpoint is called
 * @param execution selects the endpoint's thread and whether requests are rejected under load
 * @param parameters the accepted query parameters; any other is rejected
 * @param writes whether the route changes state, which determines the outcome reported on a timeout
 * @param timeoutMin a timeout that overrides a shorter {@code limits.request_timeout}, or zero for none
 */
public record Route(
        String method,
        String template,
        Role role,
        Route.Audience audience,
        boolean body,
        EndpointExecutionMode execution,
        List<String> parameters,
        boolean writes,
        Duration timeoutMin,
        RouteHandler handler) {

    /** The callers that may use a route. */
    enum Audience {
        /** Callers that have the route's role for all keys. */
        ROLE,
        /** Also callers that present the cluster token. */
        MEMBERS_TOO,
        /**
         * Also callers that have the role only for some prefixes. {@link AuthorizingKvService} restricts the endpoint
         * to those keys.
         */
        PER_KEY
    }

    public static Route of(String method, String template, Role role, RouteHandler routeHandler) {
        return new Route(
                method,
                template,
                role,
                Audience.ROLE,
                false,
                EndpointExecutionMode.IN_PLACE,
                List.of(),
                false,
                Duration.ZERO,
                routeHandler);
    }

    public Route orClusterMember() {
        return new Route(
                method, template, role, Audience.MEMBERS_TOO, body, execution, parameters, writes, timeoutMin, handler);
    }

    public Route perKey() {
        return new Route(
                method, template, role, Audience.PER_KEY, body, execution, parameters, writes, timeoutMin, handler);
    }

    public Route withBody() {
        return new Route(method, template, role, audience, true, execution, parameters, writes, timeoutMin, handler);
    }

    public Route withExecution(EndpointExecutionMode mode) {
        return new Route(method, template, role, audience, body, mode, parameters, writes, timeoutMin, handler);
    }

    public Route withParameters(String... names) {
        return new Route(
                method, template, role, audience, body, execution, List.of(names), writes, timeoutMin, handler);
    }

    public Route writing() {
        return new Route(method, template, role, audience, body, execution, parameters, true, timeoutMin, handler);
    }

    public Route withMinTimeout(Duration timeout) {
        return new Route(method, template, role, audience, body, execution, parameters, writes, timeout, handler);
    }

    public boolean isPerKey() {
        return audience == Audience.PER_KEY;
    }

    public boolean admitsMembers() {
        return audience == Audience.MEMBERS_TOO;
    }

    /** Returns whether this route serves client data rather than cluster administration. */
    public boolean isData() {
        return protocol().isData(this);
    }

    /** Returns whether this route streams a backup. */
    public boolean exportsData() {
        return template.equals("/admin/backup");
    }

    /**
     * Returns whether followers may forward this route in batches.
     */
    public boolean isBatchable() {
        return writes && isData() && protocol().isBatchable(this);
    }

    public ApiProtocol protocol() {
        return ApiProtocol.of(template);
    }

    /** Returns whether a request with this query may block for a change for as long as the client wants. */
    public boolean mayWait(String query) {
        return protocol().mayWait(this, query);
    }

    /** Returns whether the template ends with a variable, such as a key, that matches the rest of the path. */
    public boolean hasPathVariable() {
        return template.endsWith("}");
    }

    public String pathBeforeVariable() {
        return template.substring(0, template.indexOf('{'));
    }
}
