package io.raftkv.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * A CA that issues certificates for tests.
 *
 * @param own the CA's certificate and key
 */
public record TestAuthority(IssuedCertificate own) {
    public static final String MEMBER = "member.raftkv";

    public static TestAuthority named(String name) {
        return new TestAuthority(days(-9, 900).authority(name));
    }

    /** Returns a generator whose certificates are valid between the given days, relative to now. */
    public static CertificateGenerator days(int from, int until) {
        Instant now = Instant.now();
        return new CertificateGenerator(now.plus(Duration.ofDays(from)), now.plus(Duration.ofDays(until)));
    }

    public String pem() {
        return PemFiles.text(own.certificate());
    }

    public IssuedCertificate member() {
        return member(-1, 30);
    }

    public IssuedCertificate member(int fromDay, int untilDay) {
        return days(fromDay, untilDay).issueNode(own, "node", List.of("127.0.0.1", MEMBER));
    }

    public IssuedCertificate server(String... hosts) {
        return days(-1, 30).issueNode(own, "server", List.of(hosts));
    }

    public IssuedCertificate client(String name) {
        return days(-1, 30).issueClient(own, name);
    }

    /** Replaces the file atomically. */
    public static Path put(Path file, String text) throws IOException {
        Path next = Files.writeString(file.resolveSibling(file.getFileName() + ".next"), text);
        return Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
