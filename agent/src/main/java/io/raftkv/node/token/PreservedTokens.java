package io.raftkv.node.token;

import io.raftkv.api.Json;
import io.raftkv.api.access.TokenApi;
import io.raftkv.api.access.TokensResponse;
import io.raftkv.disk.AtomicFile;
import io.raftkv.disk.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The tokens that were in force when a restore stopped the cluster. It leaves them in the founder's data directory, so that
 * the backup neither brings revoked tokens back nor takes newer ones away.
 */
public final class PreservedTokens {
    private final AtomicFile file;
    private final Optional<TokensResponse> tokens;
    private boolean deleted;

    /** @throws IOException if the file is there and cannot be read: to go on without it would let revoked tokens in */
    public PreservedTokens(Disk disk, Path dataDirectory) throws IOException {
        file = new AtomicFile(disk, dataDirectory.resolve(TokenApi.PRESERVED_TOKENS_FILE));
        Optional<byte[]> content = file.read();
        try {
            tokens = content.isEmpty()
                    ? Optional.empty()
                    : Optional.of(Json.mapper().readValue(content.get(), TokensResponse.class));
        } catch (IOException corrupt) {
            throw new IOException(
                    file.path() + " is corrupt. Remedy: restore again, or delete it to use the tokens in the backup",
                    corrupt);
        }
    }

    public Optional<TokensResponse> tokens() {
        return tokens;
    }

    /** Once the epoch is open, they are in its log. A later epoch must not meet them again. */
    public void delete() {
        if (tokens.isPresent() && !deleted) {
            try {
                file.delete();
                deleted = true;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
