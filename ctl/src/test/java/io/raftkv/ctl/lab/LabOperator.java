package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Somebody who looks after the lab's cluster: {@code raftkvctl} as the build made it, on the lab's switch, with a
 * context and a journal of their own.
 *
 * @param directory of these files
 * @param sshConfiguration says as whom, and with which key
 * @param account the user name that journals, audit logs and personal tokens record
 */
record LabOperator(Lab lab, Path directory, Path sshConfiguration, String account) {
    static final List<String> NODES = List.of("node1", "node2", "node3");
    /** A machine with much else to do; as an argument for {@code --timeout}. */
    static final String TIMEOUT = "5m";

    private static final Duration SAYS_MAX = Duration.ofMinutes(5);

    LabOperator(Lab lab, Path directory, Path sshConfiguration) {
        this(lab, directory, sshConfiguration, System.getProperty("user.name"));
    }

    /** Returns an administrator without a context, whose files are in {@code parent/account}. */
    static LabOperator account(Lab lab, Path parent, String account) throws Exception {
        return new LabOperator(lab, Files.createDirectories(parent.resolve(account)), lab.sshConfiguration(), account);
    }

    /** With the rights of the user {@code deploy}, once the cluster is healthy. */
    static LabOperator of(Lab lab, Path directory) throws Exception {
        LabOperator operator = new LabOperator(lab, directory, lab.sshConfiguration());
        operator.nameTheCluster();
        operator.awaitHealthy();
        return operator;
    }

    /** All its nodes, whatever the context named before. */
    void nameTheCluster() throws Exception {
        List<String> add = new ArrayList<>(List.of("context", "add", "lab", "--replace"));
        for (String node : NODES) {
            add.addAll(List.of("--node", "id=" + node + ",http=http://" + node + ":8080,ssh=" + node + ",sudo=true"));
        }
        succeed(add.toArray(String[]::new));
    }

    LabOperator through(Path otherSshConfiguration) {
        return new LabOperator(lab, directory, otherSshConfiguration, account);
    }

    void awaitHealthy() throws Exception {
        succeed("wait", "--for=healthy", "--timeout", TIMEOUT);
    }

    Lab.Ended ctl(String... arguments) throws Exception {
        return lab.run(line(arguments));
    }

    /** @return what it printed */
    String succeed(String... arguments) throws Exception {
        return end(ExitCode.OK, arguments);
    }

    /** @return what it printed */
    String end(ExitCode code, String... arguments) throws Exception {
        Lab.Ended ended = ctl(arguments);
        assertThat(ended.status())
                .as("%s: %s", List.of(arguments), ended.output())
                .isEqualTo(code.value());
        assertThat(ended.output()).doesNotContain("\tat ");
        return ended.output();
    }

    List<String> keys() throws Exception {
        return succeed("kv", "list", "-o", "name").lines().toList();
    }

    /** Kills a command, as a lost machine would, as soon as it has said this. */
    void killBehind(String words, String... arguments) throws Exception {
        Path output = Files.createTempFile(directory, "killed", ".out");
        Process command = lab.start(output, line(arguments));
        try {
            Await.that(
                    arguments[0] + " " + arguments[1] + " says " + words,
                    SAYS_MAX,
                    () -> Files.readString(output).contains(words));
        } finally {
            Lab.kill(command);
        }
        command.waitFor();
    }

    /** Of the one operation that is not over. */
    String unfinished() throws Exception {
        String ids = succeed("op", "list", "--unfinished", "-o", "name").strip();
        assertThat(ids.lines()).as("unfinished operations").hasSize(1);
        return ids;
    }

    private String[] line(String... arguments) {
        List<String> command = new ArrayList<>(List.of("exec", "lan", "env"));
        command.add("JAVA_OPTS=-Duser.name=" + account);
        command.add("RAFTKVCTL_CONFIG=" + directory.resolve("contexts.yaml"));
        command.add("RAFTKVCTL_SSH_CONFIG=" + sshConfiguration);
        command.add("XDG_STATE_HOME=" + directory.resolve("state"));
        command.add(Lab.PROJECT.resolve("ctl/target/dist/bin/raftkvctl").toString());
        command.addAll(List.of(arguments));
        return command.toArray(String[]::new);
    }
}
