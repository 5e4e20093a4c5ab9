package io.raftkv.ctl.service.kit;

import java.util.List;

/**
 * A context in a recovery kit, with file contents instead of paths and without the personal token. Absent values are
 * {@code null}.
 *
 * @param pinned whether the context rejects other cluster IDs
 * @param trustsOwnCa whether the context trusts the CA directory's certificate file
 * @param trusted the trusted certificates otherwise
 */
public record KitContext(
        String name,
        boolean protect,
        boolean pinned,
        List<String> endpoints,
        boolean trustsOwnCa,
        byte[] trusted,
        byte[] clientCertificate,
        byte[] clientKey,
        String prometheusUrl,
        byte[] prometheusLogin) {}
