package io.raftkv.http.endpoint;

import io.raftkv.command.Bytes;
import io.raftkv.http.codec.QueryParameters;

/** Decodes and validates the keys and values in a batch request. */
final class BatchFieldDecoder {
    private BatchFieldDecoder() {}

    static Bytes key(String text, String encoding, String field, int keySizeBytesMax) {
        if (text == null || text.isEmpty()) {
            throw QueryParameters.badRequest(field + " is missing");
        }
        Bytes key = bytes(text, encoding, field);
        if (key.isEmpty()) {
            throw QueryParameters.badRequest(field + " is empty");
        }
        KeySizeValidator.check(key, keySizeBytesMax);
        return key;
    }

    static Bytes bytes(String text, String encoding, String field) {
        try {
            return TextOrBase64Codec.bytes(text, encoding);
        } catch (IllegalArgumentException e) {
            throw QueryParameters.badRequest(field + ": encoding " + e.getMessage());
        }
    }
}
