package io.raftkv.api.usage;

/**
 * The amount of a resource that one token or one address uses.
 *
 * @param token the token's name or the JWT's {@code sub}; {@code null} for clients without credentials
 * @param address the IP address of clients without credentials; {@code null} if there is a token or it is unknown
 */
public record ClientUsage(String token, String address, long amount) {
    /** Returns the client's name for use in a sentence. */
    public String describe() {
        if (token != null) {
            return "token " + token;
        }
        return address != null ? "address " + address : "unidentified clients";
    }
}
