package io.raftkv.ctl.lab.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.lab.Lab;
import io.raftkv.ctl.programs.InstalledPrograms;
import io.raftkv.tls.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A secured three-node cluster with spare hosts, clients and continuous backup. */
final class Deployment {
    static final int SIZE = 3;
    static final List<String> HOSTS = List.of("node1", "node2", "node3", "node4", "node5", "node6");

    /** Includes three more hosts, which make up for the first members of an aged cluster. */
    static final List<String> AGED_HOSTS =
            Stream.concat(HOSTS.stream(), Stream.of("node7", "node8", "node9")).toList();

    private static final List<String> SCRIPTS =
            List.of("writer", "lock-job", "restored-keys", "etcd-call", "etcd-informer", "second-workstation");

    private final Lab lab;
    private final Workstation workstation;
    private final Path agentPackage;
    private final Set<String> poweredOff = new TreeSet<>();
    private List<String> hosts = HOSTS;

    Deployment(Lab lab, Workstation workstation) throws IOException {
        this(lab, workstation, Lab.built("raftkv-agent_*_amd64.deb"));
    }

    Deployment(Lab lab, Workstation workstation, Path agentPackage) {
        this.lab = lab;
        this.workstation = workstation;
        this.agentPackage = agentPackage;
    }

    /** Creates the cluster and the application's token, without clients or backups. */
    void createCluster() throws Exception {
        Files.copy(agentPackage, workstation.file("/root/agent.deb"));

        Files.writeString(workstation.file("/root/passphrase"), "the passphrase of the kit");
        for (String script : SCRIPTS) {
            Files.copy(Path.of(Deployment.class.getResource(script).toURI()), workstation.file("/root/" + script));
        }
        workstation.require("mount -t tmpfs -o size=256m repository /srv");
        workstation.require(
                "raftkvctl cluster create node1 node2 node3 --name lab --access secured --package agent.deb --yes");
        workstation.require("raftkvctl token create app --write app/ --write locks/ --out app.token");
    }

    void create(boolean withEtcdApi, boolean aged) throws Exception {
        hosts = aged ? AGED_HOSTS : HOSTS;
        createCluster();
        if (withEtcdApi) {
            enableEtcdApi("--write app/");
            workstation.install(InstalledPrograms.KUBERNETES.resolve("etcdctl"));
        }
        if (aged) {
            age();
        }
        TimelineCheck.deleteManyKeys(workstation);
        workstation.require("raftkvctl repo init /srv/repo --name main --encrypt --key-file /etc/raftkvctl/backup.key");
        installContinuousBackup();
        startClient("writer", withEtcdApi ? "bash writer --etcd" : "bash writer");
        startClient("watcher", "raftkvctl kv watch app/ --initial --token-file app.token");
        if (withEtcdApi) {
            startClient("etcd-informer", "bash etcd-informer");
        }
        for (String name : List.of("lock1", "lock2")) {
            startClient(name, "raftkvctl lock job --ttl 15s --token-file app.token -- bash lock-job");
        }
    }

    /** Restores the cluster, and then replaces every member. The first hosts stay powered off. */
    private void age() throws Exception {
        workstation.require("raftkvctl backup create first.tar.gz");
        workstation.require("raftkvctl restore run first.tar.gz --yes");
        for (int i = 0; i < SIZE; i++) {
            workstation.require("raftkvctl replace %1$s %2$s %2$s --yes".formatted(hosts.get(i), hosts.get(SIZE + i)));
            lab.require("crash", hosts.get(i));
        }
        hosts = hosts.subList(SIZE, hosts.size());
    }

    void createKit() throws Exception {
        workstation.require("raftkvctl kit create lab.kit --replace --passphrase-file passphrase");
    }

    /** Sets up a second administrator as the team runbook does, with copies of the packages and the kit. */
    Workstation addAdministrator(Colleague colleague, String member) throws Exception {
        Workstation second =
                workstation.createSecond(colleague, "*.deb lab.kit passphrase .config/raftkvctl/tokens/lab");
        second.require("raftkvctl kit import lab.kit --passphrase-file passphrase");
        if (colleague == Colleague.NO_REPOSITORY) {
            second.require(
                    "sed -i '/^repositories:/,/^[a-z]/{/^[a-z]/!d}; /^repositories:/d' .config/raftkvctl/config.yaml");
        }
        // A login on a host would replace the first administrator's token if the names are the same.
        second.require(
                "raftkvctl login " + (colleague == Colleague.SAME_NAMES ? "--token-file lab" : "--host " + member));
        return second;
    }

    /** Checks that a command has not started a store that serves clients without TLS and tokens. */
    void requireNoUnsecuredAgent(CommandResult after) throws Exception {
        String urls = "'http://{" + String.join(",", hosts) + "}:8080/keys'";
        assertThat(workstation
                        .query("curl -s -m 3 -o /dev/null -w '%{url} %{http_code}\\n' " + urls)
                        .lines())
                .as("the responses to requests without TLS or a token, after %s", after)
                .hasSameSizeAs(hosts)
                .noneMatch(line -> line.endsWith(" 200"));
    }

    /** Opens the etcd port as the Kubernetes guide does, and grants access to the certificate in {@code etcd-app.pem}. */
    void enableEtcdApi(String grants) throws Exception {
        TestAuthority clientCa = TestAuthority.named("etcd clients");
        Files.writeString(workstation.file("/root/etcd-ca.pem"), clientCa.pem());
        Files.writeString(
                workstation.file("/root/etcd-app.pem"),
                clientCa.client("etcd-app").pem());
        workstation.require("raftkvctl etcd enable --client-ca etcd-ca.pem --yes");
        workstation.require("raftkvctl token create etcd-app --certificate " + grants);
    }

    void installContinuousBackup() throws Exception {
        workstation.require(
                "raftkvctl backup schedule install --repo main --continuous --interval 3s --full-every 5m --keep-last 3 --yes");
    }

    private void startClient(String name, String command) throws Exception {
        workstation.require(
                "systemd-run --unit client-" + name + " --uid root --same-dir -p Restart=always -p RestartSec=3"
                        + " -p StartLimitIntervalSec=0 -p StandardOutput=append:/root/" + name + ".log " + command);
    }

    Lab lab() {
        return lab;
    }

    Workstation workstation() {
        return workstation;
    }

    ClusterView view() throws Exception {
        return view(workstation);
    }

    ClusterView view(Workstation observer) throws Exception {
        return ClusterView.of(observer.queryJson("raftkvctl status"), hosts);
    }

    void powerOff(String host) throws Exception {
        if (poweredOff.add(host)) {
            workstation.note(lab.require("crash", host));
        }
    }

    void powerOnAll() throws Exception {
        for (String host : poweredOff) {
            workstation.note(lab.require("boot", host));
        }
        poweredOff.clear();
    }

    boolean isPoweredOff(String host) {
        return poweredOff.contains(host);
    }

    /** Returns the hosts' configuration files and certificates as hashes, by path. */
    Map<String, Integer> configurationOf(List<String> members) throws IOException {
        Map<String, Integer> hashes = new TreeMap<>();
        for (String host : members) {
            for (String name : List.of("config.yaml", "raftkv.env", "tls/node.pem")) {
                Path file = lab.file(host, "/etc/raftkv/" + name);
                hashes.put(
                        host + ":" + name,
                        Files.exists(file) ? Files.readString(file).hashCode() : 0);
            }
        }
        return hashes;
    }

    /** Deletes a former member's data and configuration. The package stays, because installing it takes long. */
    void erase(String host) throws Exception {
        if (!isPoweredOff(host) && !Files.exists(lab.file(host, "/etc/raftkv/tls"))) {
            return;
        }
        Files.deleteIfExists(lab.file(host, "/etc/systemd/system/multi-user.target.wants/raftkv.service"));
        if (poweredOff.remove(host)) {
            lab.require("boot", host);
        }
        lab.require("exec", host, """
                systemctl stop raftkv
                find /var/lib/raftkv /etc/raftkv -mindepth 1 -delete
                rm -rf /var/lib/raftkv.* /etc/systemd/system/raftkv.service.d/start-guard.conf
                systemctl daemon-reload
                for file in /usr/lib/raftkv-agent/etc/{config.yaml,raftkv.env}; do
                    [ ! -e $file ] || install -m 640 -g raftkv $file /etc/raftkv
                done""");
    }

    /** Saves the logs of all hosts and clients. Journals are read as files, because a host may be frozen or down. */
    void saveLogs(Path directory) throws Exception {
        for (String host :
                Stream.concat(hosts.stream(), Stream.of(Workstation.HOST)).toList()) {
            String journal = lab.file(host, "/var/log/journal").toString();
            Files.writeString(
                    directory.resolve(host + ".log"),
                    lab.run("exec", "lan", "journalctl", "-D", journal, "-u", "raftkv*")
                            .output());
        }
        lab.run("exec", "lan", "cp " + workstation.file("/root") + "/*.log " + directory);
    }
}
