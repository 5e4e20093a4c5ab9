package io.raftkv.api.cluster;

/**
 * The body of {@code GET} and {@code PUT /admin/consul}.
 *
 * @param enabled ignored in a request, because the API cannot be disabled again
 * @param datacenter {@code null} while the API is disabled. In a request, {@code null} keeps the current name
 */
public record ConsulSettings(boolean enabled, String datacenter) {
    public static final String DEFAULT_DATACENTER = "dc1";

    public static boolean isValidDatacenter(String name) {
        return name.matches("[a-z0-9_-]{1,64}");
    }
}
