package io.raftkv.ctl.feature.access;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.base.context.StagedSecretFile;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.service.credentials.CertificateAuthority;
import io.raftkv.disk.LocalDisk;
import io.raftkv.disk.TextFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/**
 * The local directory with an offboarding's state and new token files. The state is not stored in the cluster, where
 * the departing person could change it during an overlap.
 */
record OffboardingDirectory(Path path) {
    static OffboardingDirectory of(ContextStore store, String context, String person) {
        return new OffboardingDirectory(store.writable()
                .path()
                .toAbsolutePath()
                .resolveSibling("offboarding")
                .resolve(context + "+" + person.toLowerCase(Locale.ROOT)));
    }

    private Path stateFile() {
        return path.resolve("state.json");
    }

    /** Returns the state of an unfinished offboarding from the given cluster. */
    Optional<OffboardingState> load(String clusterId) throws IOException {
        if (!Files.exists(stateFile())) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(
                            Json.mapper().readValue(TextFileReader.read(stateFile()), OffboardingState.class))
                    .filter(state -> state.clusterId().equals(clusterId));
        } catch (JsonProcessingException e) {
            throw new CtlException(
                    ExitCode.DAMAGED, stateFile() + " is corrupt", "delete the file to repeat all rotations", e);
        }
    }

    void save(OffboardingState state) throws IOException {
        CertificateAuthority.makeDirectory(path);
        StagedSecretFile.write(stateFile(), Json.text(state));
    }

    void deleteState() throws IOException {
        delete(stateFile());
    }

    Path tokenFile(String token) {
        return path.resolve(token + ".token");
    }

    private Path pendingFile(String token) {
        return path.resolve(token + ".pending");
    }

    /** Returns whether the token's rotation was interrupted. */
    boolean hasPendingSecret(String token) {
        return Files.exists(pendingFile(token));
    }

    /** Returns a token's next secret. It is synced to disk first, so that an interrupted rotation cannot lose it. */
    String pendingSecret(String token) throws IOException {
        if (!hasPendingSecret(token)) {
            StagedSecretFile.write(pendingFile(token), TokenSecretFormat.random());
        }
        return GlobalOptions.readToken(pendingFile(token));
    }

    /** Writes the pending secret to its final file, after the cluster has accepted it. */
    void publishSecret(String token, Path file) throws IOException {
        StagedSecretFile.write(file, pendingSecret(token));
        delete(pendingFile(token));
    }

    private void delete(Path file) throws IOException {
        Files.deleteIfExists(file);
        new LocalDisk().syncDirectory(path);
    }
}
