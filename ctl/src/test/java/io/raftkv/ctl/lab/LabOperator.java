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
 * An administrator of the lab's cluster. Runs this build's {@code raftkvctl} on the lab's network, with a separate
 * context file and operation journal.
 *
 * @param directory the directory for the context file and the journal
 * @param sshConfiguration the SSH configuration that selects the user and key
 * @param account the user name that journals, audit logs and personal tokens record
 */
record LabOperator(Lab lab, Path directory, Path sshConfiguration, String account) {
    static final List<String> NODES = List.of("node1", "node2", "node3");
    /** The value for {@code --timeout}, which is generous because the machine may be busy. */
    static final String TIMEOUT = "5m";

    private static final Duration OUTPUT_TIMEOUT = Duration.ofMinutes(5);

    LabOperator(Lab lab, Path directory, Path sshConfiguration) {
        this(lab, directory, sshConfiguration, System.getProperty("user.name"));
    }

    /** Returns an administrator without a context, whose files are in {@code parent/account}. */
    static LabOperator account(Lab lab, Path parent, String account) throws Exception {
        return new LabOperator(lab, Files.createDirectories(parent.resolve(account)), lab.sshConfiguration(), account);
    }

    /**
     * Returns an operator who logs in as {@code deploy}, after creating the context and waiting for a healthy cluster.
     */
    static LabOperator of(Lab lab, Path directory) throws Exception {
        LabOperator operator = new LabOperator(lab, directory, lab.sshConfiguration());
        operator.addContext();
        operator.awaitHealthy();
        return operator;
    }

    /** Creates or replaces the context {@code lab}, which lists all three nodes. */
    void addContext() throws Exception {
        List<String> add = new ArrayList<>(List.of("context", "add", "lab", "--replace"));
        for (String node : NODES) {
            add.addAll(List.of("--node", "id=" + node + ",http=http://" + node + ":8080,ssh=" + node + ",sudo=true"));
        }
        succeed(add.toArray(String[]::new));
    }

    LabOperator withSshConfiguration(Path otherSshConfiguration) {
        return new LabOperator(lab, directory, otherSshConfiguration, account);
    }

    void awaitHealthy() throws Exception {
        succeed("wait", "--for=healthy", "--timeout", TIMEOUT);
    }

    Lab.Result ctl(String... arguments) throws Exception {
        return lab.run(labCommand(arguments));
    }

    /** Runs a command, asserts that it succeeds, and returns its output. */
    String succeed(String... arguments) throws Exception {
        return expect(ExitCode.OK, arguments);
    }

    /** Runs a command, asserts that it exits with the code and prints no stack trace, and returns its output. */
    String expect(ExitCode code, String... arguments) throws Exception {
        Lab.Result result = ctl(arguments);
        assertThat(result.status())
                .as("%s: %s", List.of(arguments), result.output())
                .isEqualTo(code.value());
        assertThat(result.output()).doesNotContain("\tat ");
        return result.output();
    }

    List<String> keys() throws Exception {
        return succeed("kv", "list", "-o", "name").lines().toList();
    }

    /** Starts a command and kills it as soon as it prints the text, to simulate the loss of the operator's machine. */
    void killAfterOutput(String text, String... arguments) throws Exception {
        Path output = Files.createTempFile(directory, "killed", ".out");
        Process command = lab.start(output, labCommand(arguments));
        try {
            Await.that(
                    arguments[0] + " " + arguments[1] + " prints " + text,
                    OUTPUT_TIMEOUT,
                    () -> Files.readString(output).contains(text));
        } finally {
            Lab.kill(command);
        }
        command.waitFor();
    }

    /** Returns the ID of the only unfinished operation. */
    String unfinished() throws Exception {
        String ids = succeed("op", "list", "--unfinished", "-o", "name").strip();
        assertThat(ids.lines()).as("unfinished operations").hasSize(1);
        return ids;
    }

    private String[] labCommand(String... arguments) {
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
