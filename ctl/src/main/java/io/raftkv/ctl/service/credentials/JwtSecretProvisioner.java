package io.raftkv.ctl.service.credentials;

import io.raftkv.config.ValueParsers;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.host.ServiceEnvFile;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.CtlException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generates and distributes the secret that signs JWTs and from which the cluster token is derived. The secret is
 * stored only on the hosts. It starts with a sequence number, as in {@code v2_}, so the files alone show which of two
 * secrets is newer.
 */
public final class JwtSecretProvisioner {
    private static final Pattern NUMBERED = Pattern.compile("v([1-9][0-9]{0,8})_[0-9a-f]{64}");
    private static final int RANDOM_BYTES = 32;

    private JwtSecretProvisioner() {}

    public static String generate(int number) {
        byte[] bytes = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(bytes);
        return "v" + number + "_" + HexFormat.of().formatHex(bytes);
    }

    /** Returns the secret's sequence number, or 0 if the secret was created manually. */
    public static int number(String secret) {
        Matcher numbered = NUMBERED.matcher(ValueParsers.unquote(secret));
        return numbered.matches() ? Integer.parseInt(numbered.group(1)) : 0;
    }

    /**
     * Returns a step that installs the same secret on all given nodes. It reuses a secret that some of them already
     * have, or else generates one.
     */
    public static Step distributionStep(HostConnector hosts, List<NodeEntry> nodes) {
        return new DistributeSecret(hosts, nodes);
    }

    private record DistributeSecret(HostConnector hosts, List<NodeEntry> nodes) implements Step {
        @Override
        public String name() {
            return "give all nodes the same secret, in raftkv.env";
        }

        @Override
        public String description() {
            return "install the JWT secret in raftkv.env on all nodes";
        }

        private List<Optional<String>> installedSecrets() {
            return Parallel.map(nodes, node -> new ServiceEnvFile(hosts, node).value(ServiceEnvFile.SECRET));
        }

        private static long countDistinct(List<Optional<String>> installedSecrets) {
            return installedSecrets.stream()
                    .flatMap(Optional::stream)
                    .map(ValueParsers::unquote)
                    .distinct()
                    .count();
        }

        @Override
        public boolean isComplete() {
            List<Optional<String>> installedSecrets = installedSecrets();
            return installedSecrets.stream().allMatch(Optional::isPresent) && countDistinct(installedSecrets) == 1;
        }

        @Override
        public void requireReady() {
            if (countDistinct(installedSecrets()) > 1) {
                throw CtlException.refused(
                        "the hosts have different values of " + ServiceEnvFile.SECRET + " in raftkv.env",
                        "remove that line from the files that have the wrong value, or from all files");
            }
        }

        @Override
        public void execute(ProgressListener listener) {
            List<Optional<String>> installedSecrets = installedSecrets();
            String secret = installedSecrets.stream()
                    .flatMap(Optional::stream)
                    .findFirst()
                    .orElseGet(() -> generate(1));
            for (int i = 0; i < nodes.size(); i++) {
                if (installedSecrets.get(i).isEmpty()) {
                    new ServiceEnvFile(hosts, nodes.get(i)).set(ServiceEnvFile.SECRET, secret);
                }
            }
        }

        @Override
        public UndoResult undo(ProgressListener listener) {
            return UndoResult.undone(
                    "the JWT secret stays on the hosts for the next attempt; it does not lock out any client");
        }
    }
}
