package io.raftkv.main;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import com.google.common.base.Throwables;
import io.raftkv.config.AgentConfig;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the JDK's TLS stack use Amazon Corretto Crypto Provider, whose speed does not depend on JIT compilation (ADR 6).
 * The JDK's providers remain installed, and take over if the native library is unusable.
 */
final class NativeCryptography {
    /** Set to {@code false} to keep the JVM's own providers, such as a FIPS provider. */
    private static final String PROPERTY = "raftkv.nativeCryptography";

    private static final Logger LOG = LoggerFactory.getLogger(NativeCryptography.class);

    private NativeCryptography() {}

    /** Must run before the keys are read, because another provider's key would be converted for every handshake. */
    static void installFor(AgentConfig config) {
        boolean usesTls = config.tls().enabled() || config.raft().tls().enabled();
        if (!usesTls || "false".equals(System.getProperty(PROPERTY))) {
            return;
        }
        try {
            AmazonCorrettoCryptoProvider.INSTANCE.assertHealthy();
            AmazonCorrettoCryptoProvider.install();
            LOG.info("tls uses native cryptography provider=\"{}\"", AmazonCorrettoCryptoProvider.INSTANCE.getInfo());
        } catch (RuntimeException | LinkageError e) {
            Throwable cause = Throwables.getRootCause(e);
            // The dynamic linker's error is attached to a general message.
            Throwable reason = Stream.of(cause.getSuppressed()).findFirst().orElse(cause);
            LOG.warn("tls uses the jdk's slower cryptography reason=\"{}\"", reason.getMessage());
        }
    }
}
