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
 * Holds the tokens that were active when a restore stopped the cluster. The restore saves them in the bootstrap node's
 * data directory, so that the backup neither reinstates revoked tokens nor drops newer ones.
 */
public final class PreservedTokens {
    private final AtomicFile file;
    private final Optional<TokensResponse> tokens;
    private boolean deleted;

    /**
     * @throws IOException if the file exists but is unreadable, since continuing without it would accept revoked tokens
     */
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

    /**
     * Deletes the file once the epoch is open and the tokens are in its log, so that a later epoch does not reapply
     * them.
     */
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
