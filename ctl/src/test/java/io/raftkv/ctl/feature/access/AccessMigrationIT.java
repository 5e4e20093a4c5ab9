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
    /** The largest random number of journal records between two kills. */
    private static final int STRIDE_MAX = 20;

    private static final int RECORDS_BEFORE_THE_LAST_NODE = 6;

    @TempDir
    private Path home;

    /** Holds secrets outside the home directory, which the tests scan for leaked secrets. */
    @TempDir
    private Path secrets;

    private Random random;
    private KillableCtl cli;
    private int kills;
    private final Set<String> acknowledged = new HashSet<>();
    /** The token that the clients use after they have migrated to TLS and authentication. */
    private volatile Optional<String> token = Optional.empty();

    @BeforeEach
    void initializeSeed() {
        long seed = Campaign.of("closing killed", 1, 1).firstSeed();
        System.out.println("interrupted access migration, seed " + seed);
        random = new Random(seed);
        cli = new KillableCtl(home, random);
    }

    @AfterEach
    void stopPlayground() {
        cli.ctl("playground", "stop");
    }

    @Test
    void shouldSecureClusterWithoutClientErrors() throws Exception {
        cli.succeed("playground", "start");
        cli.succeed("context", "use", "playground");
        List<String> plain = List.copyOf(cli.agents().values());

        whileWriting(Context.of("before", plain), () -> {
            CtlRun first = cli.ctl("access", "enable", "--yes");
            // The migration stops before it requires TLS and tokens, because a client still uses neither.
            assertThat(first.code()).as(first.err()).isEqualTo(ExitCode.PARTIAL);
        });
        cli.succeed("access", "enable", "--anyway", "--yes");

        Http.trust(home.resolve("config/raftkvctl/ca/playground/ca.pem"));
        assertUnauthenticatedClientsAreRejected(plain);
        assertThat(cli.succeed("kv", "list", "-o", "name").outLines()).containsAll(acknowledged);
        assertNoSecretsInFiles();
    }

    @Test
    @Tag("weekly-processes")
    void shouldEnableAndDisableSecurityWithoutClientErrors() throws Exception {
        cli.succeed("playground", "start", "--nodes", String.valueOf(Campaign.scaled(3, 5)));
        cli.succeed("context", "use", "playground");
        Map<String, String> agents = cli.agents();
        List<String> plain = List.copyOf(agents.values());
        List<String> secure = plain.stream().map(AccessMigrationIT::https).toList();
        List<Server> servers = agents.entrySet().stream()
                .<Server>map(agent -> new MigratingServer(agent.getKey(), agent.getValue()))
                .toList();
        try (VerifiedClients clients = VerifiedClients.start(servers, VerifiedClients.QUIET, random.nextLong())) {
            whileWriting(Context.of("before", plain), () -> runWithKillsAndResume(2, "access", "enable"));
            assertInsecureClientsBlockMigration();

            Path ca = home.resolve("config/raftkvctl/ca/playground/ca.pem");
            Http.trust(ca);
            token = Optional.of(cli.succeed("token", "create", "clients", "--role", "write", "--out", "-")
                    .out()
                    .strip());
            ClientTlsFiles trust = new ClientTlsFiles(Optional.of(ca), Optional.empty(), Optional.empty());
            whileWriting(Context.of("closed", secure).withTls(trust), () -> {
                Await.that(
                        "all clients use TLS and a token",
                        Duration.ofMinutes(1),
                        () -> cli.ctl("access", "enable", "--quiet-for", "2s", "--dry-run")
                                        .code()
                                == ExitCode.OK);
                runWithKillsAndResume(1, "access", "enable", "--quiet-for", "2s");
                assertUnauthenticatedClientsAreRejected(plain);
                for (int change = 0; change < Campaign.scaled(0, 1); change++) {
                    rotateSecretAndVerify();
                    rotateCertificatesAndCaAndVerify(ca);
                }
                runWithKillsAndResume(1, "access", "disable", "--halfway");
            });

            token = Optional.empty();
            whileWriting(Context.of("after", plain), () -> runWithKillsAndResume(2, "access", "disable"));
            System.out.println("killed " + kills + " times; " + clients.verify(secrets));
        }
        assertThat(cli.succeed("access", "show", "-o", "name").out()).isEqualTo("open\n");
        assertThat(cli.agents()).isEqualTo(agents);
        acknowledged.removeAll(
                new HashSet<>(cli.succeed("kv", "list", "-o", "name").outLines()));
        assertThat(acknowledged).as("acknowledged writes that are missing").isEmpty();
        assertThat(kills).isGreaterThan(5);
        assertNoSecretsInFiles();
        assertDowngradeIsAllowedAfterRevokingAllTokens(plain.get(0));
    }

    @Test
    @Tag("release-processes")
    void shouldAddTlsAndRotateSecretWithoutDisablingAuthentication() throws Exception {
        cli.succeed("playground", "start", "--nodes", "1");
        cli.succeed("context", "use", "playground");
        String url = cli.agents().get("node1");
        cli.succeed("playground", "kill", "node1");
        Files.writeString(node("node1").resolve("config.yaml"), "auth: {enabled: true}\n", StandardOpenOption.APPEND);
        Files.writeString(
                node("node1").resolve("raftkv.env"), ServiceEnvFile.SECRET + "=\"" + "s".repeat(32) + "\"\r\n");
        cli.succeed("node", "start", "node1");
        cli.succeed("login", "--host", "node1");
        Path context = home.resolve("config/raftkvctl/config.yaml");
        Path colleagueContexts = Files.copy(context, secrets.resolve("contexts.yaml"));

        CtlRun first = cli.ctl("access", "enable", "--confirm", "playground");

        assertThat(first.code()).as(first.err()).isEqualTo(ExitCode.PARTIAL);
        assertThat(first.out()).contains("raftkvctl access rotate");
        assertThat(Http.send("GET", url + "/keys/a", null).status()).isEqualTo(401);

        cli.succeed("access", "enable", "--anyway", "--confirm", "playground");
        String colleague = "--config=" + colleagueContexts;
        assertThat(cli.ctl("kv", "put", "a", "1", colleague).err())
                .contains("accepts only HTTPS", "raftkvctl login --host");
        cli.succeed("login", "--host", "node1", colleague);
        cli.succeed("kv", "put", "a", "1", colleague);

        // The colleague is the same user in this test, so the colleague's login invalidated the first token.
        cli.succeed("login", "--host", "node1");
        String old = signJwt("old");
        assertThat(cli.ctl("access", "rotate", "--confirm", "playground").code())
                .isEqualTo(ExitCode.PARTIAL);
        cli.succeed("whoami", old);
        cli.succeed("access", "rotate", "--finish", "--confirm", "playground");
        assertThat(cli.ctl("whoami", old).code()).isEqualTo(ExitCode.ACCESS_DENIED);
        assertThat(node("node1").resolve("raftkv.env")).content().matches(ServiceEnvFile.SECRET + "=v1_\\w{64}\n");
        assertNoSecretsInFiles();
    }

    private void assertInsecureClientsBlockMigration() {
        CtlRun again = cli.ctl("access", "enable", "--quiet-for", "2s");

        assertThat(again.code()).as(again.err()).isEqualTo(ExitCode.PARTIAL);
        assertThat(again.out())
                .containsPattern("127.0.0.1 .* ago +no TLS, no valid token +\\w+ /(keys|batch).*Java-http-client");
    }

    private void assertUnauthenticatedClientsAreRejected(List<String> urls) throws IOException {
        assertThat(cli.succeed("access", "show", "-o", "name").out()).isEqualTo("closed\n");
        for (String url : urls) {
            assertThat(Http.send("GET", url + "/keys", null).status()).isEqualTo(400);
            assertThat(Http.send("GET", https(url) + "/keys", null).status()).isEqualTo(401);
        }
    }

    /** Stored tokens need version 2 of the {@code access} format, which prevents a downgrade to older agents. */
    private void assertDowngradeIsAllowedAfterRevokingAllTokens(String url) throws IOException {
        assertThat(Http.send("GET", url + "/version", null).text()).contains("\"access\":2");

        for (String name : cli.succeed("token", "list", "-o", "name").outLines()) {
            cli.succeed("token", "revoke", name, "--yes");
        }

        assertThat(Http.send("GET", url + "/version", null).text()).doesNotContain("\"access\":2");
    }

    private void rotateSecretAndVerify() throws Exception {
        String old = signJwt("old");

        runWithKillsAndResume(2, "access", "rotate");
        String fresh = signJwt("new");
        cli.succeed("whoami", old);
        runWithKillsAndResume(1, "access", "rotate", "--finish");

        assertThat(cli.ctl("whoami", old).code()).isEqualTo(ExitCode.ACCESS_DENIED);
        cli.succeed("whoami", fresh);
        assertThat(cli.ctl("config", "diff").out())
                .as("only the playground's per-node paths differ")
                .contains("tls.ca")
                .doesNotContain("auth.");
    }

    /** The history checker's clients continue to trust the old CA. */
    private void rotateCertificatesAndCaAndVerify(Path ca) throws Exception {
        String before = Files.readString(ca);

        cli.succeed("tls", "renew");
        runWithKillsAndResume(1, "tls", "renew", "--new-ca");

        assertThat(node("node1").resolve("tls/ca.pem")).hasSameTextualContentAs(ca);
        assertThat(Files.readString(ca)).doesNotContain(before);
    }

    /** Signs a JWT with the active secret, and returns the {@code --token-file} option that passes it to a command. */
    private String signJwt(String name) throws Exception {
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

    private void assertNoSecretsInFiles() throws IOException {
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
     * Runs the command once per round. Each run is killed repeatedly and resumed with {@code op resume} until it
     * completes.
     *
     * @param rounds the number of operations that the command needs to complete
     */
    private void runWithKillsAndResume(int rounds, String... arguments) throws Exception {
        String[] command =
                Stream.concat(Stream.of(arguments), Stream.of("--yes")).toArray(String[]::new);
        for (int round = 0; round < rounds; round++) {
            Process process = cli.start(command);
            String id = cli.awaitOperation(process);
            // The first kill must come early enough that this process cannot start the next round.
            int records = Campaign.scaled(1 + random.nextInt(RECORDS_BEFORE_THE_LAST_NODE), 1);
            while (cli.killAfterRecords(process, id, records)) {
                kills++;
                records = cli.recordsOf(id) + 1 + Campaign.scaled(1 + random.nextInt(STRIDE_MAX), 1);
                process = cli.start("op", "resume", id);
            }
            process.waitFor(KillableCtl.STEP_MAX.toSeconds(), TimeUnit.SECONDS);
            assertThat(cli.stateOf(id)).as(cli.output()).isEqualTo("done");
            cli.succeed("op", "resume", id); // releases the lease if the last kill left it held
        }
    }

    private void whileWriting(Context cluster, Work work) throws Exception {
        ContinuousWriter writer = ContinuousWriter.start(cluster, token, cluster.name() + "/");
        try (writer) {
            work.run();
        }
        assertThat(writer.failures())
                .as("failed writes of client %s", cluster.name())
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

    /** A node as addressed by a migrating client, which uses TLS whenever it has a token. */
    private final class MigratingServer implements Server {
        private final String id;
        private final String address;

        MigratingServer(String id, String address) {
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
