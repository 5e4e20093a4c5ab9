package io.raftkv.limit;

import io.raftkv.api.usage.ClientUsage;
import java.util.HashMap;
import java.util.Map;

/**
 * The unit by which the use of a {@link SharedLimit} is counted. On the HTTP port, an address is one client, because a
 * connection carries only one request at a time.
 *
 * @param token {@code null} for a client without credentials
 * @param address {@code null} for a client with a token
 * @param port distinguishes the connections from an address, or is 0 if they count as one client
 * @param control true for a client's renewals, probes and administrative requests. They are counted separately, so
 *     that they can use the reserve even if the client's other requests have exhausted the limit.
 */
public record Client(String token, String address, int port, boolean control) {
    /** Accounts for use that cannot be attributed to a client. */
    public static final Client UNKNOWN = new Client(null, null, 0, false);

    private static final int NAME_CHARS_MAX = 128;

    public static Client ofToken(String name) {
        return new Client(name, null, 0, false);
    }

    public static Client ofAddress(String address) {
        return ofConnection(address, 0);
    }

    public static Client ofConnection(String address, int port) {
        return new Client(null, address, port, false);
    }

    /** Adds up the amounts by {@link #owner}, and returns the largest sum. */
    public static ClientUsage heaviest(Map<Client, Long> amounts) {
        Map<Client, Long> byOwner = new HashMap<>();
        amounts.forEach((client, amount) -> byOwner.merge(client.owner(), amount, Long::sum));
        return byOwner.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(top -> top.getKey().using(top.getValue()))
                .orElse(UNKNOWN.using(0));
    }

    public Client forControl() {
        return new Client(token, address, port, true);
    }

    /** Returns the token or address under which this client is reported. */
    public Client owner() {
        return port == 0 && !control ? this : new Client(token, address, 0, false);
    }

    /** A JWT's subject is arbitrary text, so the name is made safe for a terminal. */
    public ClientUsage using(long amount) {
        String name = token == null
                ? null
                : token.substring(0, Math.min(token.length(), NAME_CHARS_MAX)).replaceAll("\\p{C}", "?");
        return new ClientUsage(name, address, amount);
    }
}
