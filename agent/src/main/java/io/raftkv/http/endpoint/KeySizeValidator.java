package io.raftkv.http.endpoint;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.Bytes;

/** Enforces the maximum key size wherever a key is accepted. */
public final class KeySizeValidator {
    private KeySizeValidator() {}

    /** @throws ApiException TOO_LARGE if the key is longer than {@code bytesMax} */
    public static void check(Bytes key, int bytesMax) {
        if (key.length() > bytesMax) {
            throw new ApiException(
                    ErrorCode.TOO_LARGE,
                    "the key has " + key.length() + " bytes, more than limits.max_key_size = " + bytesMax);
        }
    }
}
