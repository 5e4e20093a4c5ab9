package io.raftkv.ctl.feature.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.host.ServiceEnvFile;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.ContinuousWriter;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.LiveFiles;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import io.raftkv.it.clients.VerifiedClients;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Enables and disables TLS and authentication on real agents while clients write. The weekly tier also kills raftkvctl
 * after a sample of its journal records. The torture tier kills it after every record, uses five nodes, and rotates the
 * secret, the certificates and the CA.
 */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("seeded")
final class AccessMigrationIT {
    private static final int STRIDE_MAX = 20;
    private static final int RECORDS_BEFORE_THE_LAST_NODE = 6;

    @TempDir
    private Path home;

    /** Apart from the home directory, which is searched for secrets. */
    @TempDir
    private Path secrets;

    private Random random;
    private KillableCtl program;
    private int kills;
    private final Set<String> acknowledged = new HashSet<>();
    /** Of the clients, once they have changed over. */
    private volatile Optional<String> token = Optional.empty();

    @BeforeEach
    void draw() {
        long seed = Campaign.of("closing killed", 1, 1).firstSeed();
        System.out.println("closing to be interrupted, seed " + seed);
        random = new Random(seed);
        program = new KillableCtl(home, random);
    }

    @AfterEach
    void stopPlayground() {
        program.ctl("playground", "stop");
    }

    @Test
    void shouldSecureClusterWithoutClientErrors() throws Exception {
        program.succeed("playground", "start");
        program.succeed("context", "use", "playground");
        List<String> plain = List.copyOf(program.agents().values());

        whileWriting(Context.of("before", plain), () -> {
            CtlRun first = program.ctl("access", "enable", "--yes");
            assertThat(first.code()).as(first.err()).isEqualTo(ExitCode.PARTIAL);
        });
        program.succeed("access", "enable", "--anyway", "--yes");

        Http.trust(home.resolve("config/raftkvctl/ca/playground/ca.pem"));
        shouldRejectUnauthenticatedClients(plain);
        assertThat(program.succeed("kv", "list", "-o", "name").outLines()).containsAll(acknowledged);
        shouldNotLeakSecretsToFiles();
    }

    @Test
    @Tag("weekly-processes")
    void shouldEnableAndDisableSecurityWithoutClientErrors() throws Exception {
        program.succeed("playground", "start", "--nodes", String.valueOf(Campaign.scaled(3, 5)));
        program.succeed("context", "use", "playground");
        Map<String, String> agents = program.agents();
        List<String> plain = List.copyOf(agents.values());
        List<String> secure = plain.stream().map(AccessMigrationIT::https).toList();
        List<Server> servers = agents.entrySet().stream()
                .<Server>map(agent -> new ChangingOver(agent.getKey(), agent.getValue()))
                .toList();
        try (VerifiedClients clients = VerifiedClients.start(servers, VerifiedClients.QUIET, random.nextLong())) {
            whileWriting(Context.of("before", plain), () -> killedAndResumed(2, "access", "enable"));
            shouldListAndWaitForInsecureClients();

            Path ca = home.resolve("config/raftkvctl/ca/playground/ca.pem");
            Http.trust(ca);
            token = Optional.of(program.succeed("token", "create", "clients", "--role", "write", "--out", "-")
                    .out()
                    .strip());
            ClientTlsFiles trust = new ClientTlsFiles(Optional.of(ca), Optional.empty(), Optional.empty());
            whileWriting(Context.of("closed", secure).withTls(trust), () -> {
                Await.that(
                        "no client comes unprotected",
                        Duration.ofMinutes(1),
                        () -> program.ctl("access", "close", "--quiet-for", "2s", "--dry-run")
                                        .code()
                                == ExitCode.OK);
                killedAndResumed(1, "access", "close", "--quiet-for", "2s");
                shouldRejectUnauthenticatedClients(plain);
                for (int change = 0; change < Campaign.scaled(0, 1); change++) {
                    shouldRotateSecret();
                    shouldRotateCertificatesAndCa(ca);
                }
                killedAndResumed(1, "access", "open", "--halfway");
            });

            token = Optional.empty();
            whileWriting(Context.of("after", plain), () -> killedAndResumed(2, "access", "disable"));
            System.out.println("killed " + kills + " times; " + clients.judge(secrets));
        }
        assertThat(program.succeed("access", "show", "-o", "name").out()).isEqualTo("open\n");
        assertThat(program.agents()).isEqualTo(agents);
        acknowledged.removeAll(
                new HashSet<>(program.succeed("kv", "list", "-o", "name").outLines()));
        assertThat(acknowledged).as("acknowledged and not there").isEmpty();
        assertThat(kills).isGreaterThan(5);
        shouldNotLeakSecretsToFiles();
        shouldAllowDowngradeAfterAllTokensAreRevoked(plain.get(0));
    }

    @Test
    @Tag("release-processes")
    void shouldAddTlsAndRotateSecretWithoutDisablingAuthentication() throws Exception {
        program.succeed("playground", "start", "--nodes", "1");
        program.succeed("context", "use", "playground");
        String url = program.agents().get("node1");
        program.succeed("playground", "kill", "node1");
        Files.writeString(node("node1").resolve("config.yaml"), "auth: {enabled: true}\n", StandardOpenOption.APPEND);
        Files.writeString(
                node("node1").resolve("raftkv.env"), ServiceEnvFile.SECRET + "=\"" + "s".repeat(32) + "\"\r\n");
        program.succeed("node", "start", "node1");
        program.succeed("login", "--host", "node1");
        Path context = home.resolve("config/raftkvctl/config.yaml");
        Path ofColleague = Files.copy(context, secrets.resolve("contexts.yaml"));

        CtlRun first = program.ctl("access", "close", "--confirm", "playground");

        assertThat(first.code()).as(first.err()).isEqualTo(ExitCode.PARTIAL);
        assertThat(first.out()).contains("raftkvctl access rotate");
        assertThat(Http.send("GET", url + "/keys/a", null).status()).isEqualTo(401);

        program.succeed("access", "close", "--anyway", "--confirm", "playground");
        String colleague = "--config=" + ofColleague;
        assertThat(program.ctl("kv", "put", "a", "1", colleague).err())
                .contains("accepts only HTTPS", "raftkvctl login --host");
        program.succeed("login", "--host", "node1", colleague);
        program.succeed("kv", "put", "a", "1", colleague);

        program.succeed(
                "login", "--host", "node1"); // the colleague is the same user here, so the first token has ended
        String old = signed("old");
        assertThat(program.ctl("access", "rotate", "--confirm", "playground").code())
                .isEqualTo(ExitCode.PARTIAL);
        program.succeed("whoami", old);
        program.succeed("access", "rotate", "--finish", "--confirm", "playground");
        assertThat(program.ctl("whoami", old).code()).isEqualTo(ExitCode.ACCESS_DENIED);
        assertThat(node("node1").resolve("raftkv.env")).content().matches(ServiceEnvFile.SECRET + "=v1_\\w{64}\n");
        shouldNotLeakSecretsToFiles();
    }

    private void shouldListAndWaitForInsecureClients() {
        CtlRun again = program.ctl("access", "close", "--quiet-for", "2s");

        assertThat(again.code()).as(again.err()).isEqualTo(ExitCode.PARTIAL);
        assertThat(again.out())
                .containsPattern("127.0.0.1 .* ago +no TLS, no valid token +\\w+ /(keys|batch).*Java-http-client");
    }

    private void shouldRejectUnauthenticatedClients(List<String> urls) throws IOException {
        assertThat(program.succeed("access", "show", "-o", "name").out()).isEqualTo("closed\n");
        for (String url : urls) {
            assertThat(Http.send("GET", url + "/keys", null).status()).isEqualTo(400);
            assertThat(Http.send("GET", https(url) + "/keys", null).status()).isEqualTo(401);
        }
    }

    private void shouldAllowDowngradeAfterAllTokensAreRevoked(String url) throws IOException {
        assertThat(Http.send("GET", url + "/version", null).text()).contains("\"access\":2");

        for (String name : program.succeed("token", "list", "-o", "name").outLines()) {
            program.succeed("token", "revoke", name, "--yes");
        }

        assertThat(Http.send("GET", url + "/version", null).text()).doesNotContain("\"access\":2");
    }

    private void shouldRotateSecret() throws Exception {
        String old = signed("old");

        killedAndResumed(2, "access", "rotate");
        String fresh = signed("new");
        program.succeed("whoami", old);
        killedAndResumed(1, "access", "rotate", "--finish");

        assertThat(program.ctl("whoami", old).code()).isEqualTo(ExitCode.ACCESS_DENIED);
        program.succeed("whoami", fresh);
        assertThat(program.ctl("config", "diff").out())
                .as("only the paths of a playground differ")
                .contains("tls.ca")
                .doesNotContain("auth.");
    }

    /** The clients of the history checker keep the old CA. */
    private void shouldRotateCertificatesAndCa(Path ca) throws Exception {
        String before = Files.readString(ca);

        program.succeed("tls", "renew");
        killedAndResumed(1, "tls", "renew", "--new-ca");

        assertThat(node("node1").resolve("tls/ca.pem")).hasSameTextualContentAs(ca);
        assertThat(Files.readString(ca)).doesNotContain(before);
    }

    /** @return the option that gives a command a JWT of the secret in use */
    private String signed(String name) throws Exception {
        Path file = secrets.resolve(name);
        String agent = KillableCtl.AGENT.resolve("bin/raftkv-agent").toString();
        Process sign = new ProcessBuilder(
                        agent,
                        "token",
                        "--config",
                        node("node1").resolve("config.yaml").toString(),
                        "--role=read",
                        name)
                .redirectOutput(file.toFile())
                .start();
        assertThat(sign.waitFor()).isZero();
        return "--token-file=" + file;
    }

    private void shouldNotLeakSecretsToFiles() throws IOException {
        for (Path file : LiveFiles.walk(home)
                .filter(path -> !path.toString()
                        .matches(".*/(raftkv\\.env|node\\.pem|ca\\.key|retired/.*|tokens/playground|data/(?!audit).*)"))
                .toList()) {
            assertThat(LiveFiles.read(file))
                    .as("%s", file)
                    .doesNotContainPattern("raftkv_[0-9A-Za-z]{36}|eyJhbGci|v\\d_[0-9a-f]{64}|PRIVATE KEY");
        }
    }

    /**
     * Does what the messages say after each kill: resumes the round, and runs the command again.
     *
     * @param rounds that the command has to do
     */
    private void killedAndResumed(int rounds, String... words) throws Exception {
        String[] command = Stream.concat(Stream.of(words), Stream.of("--yes")).toArray(String[]::new);
        for (int round = 0; round < rounds; round++) {
            Process process = program.start(command);
            String id = program.awaitOperation(process);
            // The first kill comes early enough to keep this process from the next round.
            int records = Campaign.scaled(1 + random.nextInt(RECORDS_BEFORE_THE_LAST_NODE), 1);
            while (program.killAfterRecords(process, id, records)) {
                kills++;
                records = program.recordsOf(id) + 1 + Campaign.scaled(1 + random.nextInt(STRIDE_MAX), 1);
                process = program.start("op", "resume", id);
            }
            process.waitFor(KillableCtl.STEP_MAX.toSeconds(), TimeUnit.SECONDS);
            assertThat(program.stateOf(id)).as(program.output()).isEqualTo("done");
            program.succeed("op", "resume", id); // a process that was killed at the very end has left its lease
        }
    }

    private void whileWriting(Context cluster, Work work) throws Exception {
        ContinuousWriter writer = ContinuousWriter.start(cluster, token, cluster.name() + "/");
        try (writer) {
            work.run();
        }
        assertThat(writer.failures())
                .as("errors at the client %s", cluster.name())
                .isZero();
        assertThat(writer.acknowledged()).isNotEmpty();
        acknowledged.addAll(writer.acknowledged());
    }

    private Path node(String id) {
        return home.resolve(".local/state/raftkvctl/playgrounds/playground").resolve(id);
    }

    private static String https(String url) {
        return url.replace("http://", "https://");
    }

    private interface Work {
        void run() throws Exception;
    }

    /** A node as a client sees it that uses TLS while it has a token. */
    private final class ChangingOver implements Server {
        private final String id;
        private final String address;

        ChangingOver(String id, String address) {
            this.id = id;
            this.address = address;
        }

        @Override
        public String id() {
            return id;
        }

        @Override
        public String url(String path) {
            return (token.isPresent() ? https(address) : address) + path;
        }

        @Override
        public List<String> headers() {
            return token.map(secret -> List.of("Authorization", "Bearer " + secret))
                    .orElse(List.of());
        }
    }
}
