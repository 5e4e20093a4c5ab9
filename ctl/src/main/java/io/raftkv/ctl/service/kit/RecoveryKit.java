package io.raftkv.ctl.service.kit;

import io.raftkv.tls.PemFiles;
import io.raftkv.util.Check;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The decrypted content of a recovery kit.
 *
 * @param rotations the time of the last rotation of each credential when the kit was created
 * @param ca the files in the context's CA directory, by relative path
 */
public record RecoveryKit(
        long createdMs,
        String clusterId,
        Map<String, Long> rotations,
        KitContext context,
        Map<String, byte[]> ca,
        List<KitNode> nodes,
        List<KitRepository> repositories) {
    private static final String CA_CERTIFICATE = "ca.pem";

    public RecoveryKit {
        Objects.requireNonNull(context);
        rotations = Map.copyOf(rotations);
        ca = Map.copyOf(ca);
        nodes = List.copyOf(nodes);
        repositories = List.copyOf(repositories);
        Check.argument(!nodes.isEmpty(), "the kit has no nodes");
        for (String name : ca.keySet()) {
            Path path = Path.of(name);
            Check.argument(
                    !path.isAbsolute() && !path.normalize().startsWith(".."), "%s is outside the CA directory", name);
        }
    }

    /** Returns the signing CA's certificate, or empty if the kit has no CA. */
    public Optional<X509Certificate> authority() throws IOException {
        return ca.containsKey(CA_CERTIFICATE)
                ? PemFiles.certificates(Path.of(CA_CERTIFICATE), ca.get(CA_CERTIFICATE)).stream()
                        .findFirst()
                : Optional.empty();
    }

    public boolean requiresTokens() {
        return nodes.stream().allMatch(KitNode::requiresTokens);
    }

    public List<String> nodeIds() {
        return nodes.stream().map(KitNode::id).toList();
    }

    public Instant created() {
        return Instant.ofEpochMilli(createdMs).truncatedTo(ChronoUnit.SECONDS);
    }
}
