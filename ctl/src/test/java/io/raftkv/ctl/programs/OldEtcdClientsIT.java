package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the etcd clients that send an invalid {@code :authority} to a port without TLS. */
@Tag("release-programs")
final class OldEtcdClientsIT {
    @RegisterExtension
    static final ProgramCluster CLUSTER = new ProgramCluster(List.of("--etcd", "--access", "unsecured"));

    @RegisterExtension
    final ProgramHost host = new ProgramHost(CLUSTER);

    private final String endpoints = CLUSTER.clientSetting("ETCDCTL_ENDPOINTS");

    @Test
    void shouldServeEtcdctl34() throws Exception {
        assertThat(etcdctl("version")).contains("3.4.");

        assertThat(etcdctl("endpoint", "status").lines())
                .hasSize(3)
                .filteredOn(line -> line.contains("true"))
                .hasSize(1);
        etcdctl("put", "greeting", "hello");
        assertThat(etcdctl("get", "--print-value-only", "greeting")).isEqualTo("hello");
    }

    /** CoreDNS 1.8.4 contains version 3.5.0 of the Go client. */
    @Test
    void shouldServeTheRecordsOfCoreDns() throws Exception {
        etcdctl("put", "/skydns/test/raftkv/web", "{\"host\":\"192.0.2.7\"}");
        String address = ProgramHost.freeAddress();
        String corefile = host.write(
                "Corefile", """
                raftkv.test:%s {
                    bind 127.0.0.1
                    etcd {
                        endpoint %s
                    }
                }
                """.formatted(address.substring(address.indexOf(':') + 1), endpoints.replace(',', ' ')));
        RunningProgram coreDns = host.start(Map.of(), InstalledPrograms.command("coredns"), "-conf", corefile);
        coreDns.awaitOutput("CoreDNS-1.8.4");

        assertThat(resolve(address, "web.raftkv.test")).isEqualTo("192.0.2.7");
    }

    private String etcdctl(String... arguments) throws Exception {
        return host.start(Map.of("ETCDCTL_ENDPOINTS", endpoints), InstalledPrograms.kubernetes("etcdctl"), arguments)
                .succeed();
    }

    @SuppressWarnings({"BanJNDI", "JdkObsolete"}) // The DNS provider deserializes nothing, and requires a Hashtable.
    private static Object resolve(String server, String name) throws NamingException {
        DirContext dns = new InitialDirContext(new Hashtable<>(Map.of(
                Context.INITIAL_CONTEXT_FACTORY,
                "com.sun.jndi.dns.DnsContextFactory",
                Context.PROVIDER_URL,
                "dns://" + server)));
        try {
            return dns.getAttributes(name, new String[] {"A"}).get("A").get();
        } finally {
            dns.close();
        }
    }
}
