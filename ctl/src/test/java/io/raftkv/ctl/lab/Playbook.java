package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the example playbook with the example inventory. The controller is on the lab's switch, and logs in to the admin
 * host {@code ops} as {@code deploy}.
 *
 * @param directory the controller's home directory
 * @param adminHost the lab host that the inventory's {@code ops} connects to
 */
record Playbook(Lab lab, Path directory, String adminHost, String inventoryFile) {
    private static final Path SOURCE = Lab.PROJECT.resolve("packaging/ansible");
    private static final Path PROGRAMS = Path.of(
            System.getProperty("raftkv.ansible", System.getProperty("user.home") + "/.cache/raftkv/ansible/bin"));
    private static final Pattern RECAP = Pattern.compile("(?m)^ops +: ok=\\d+ +changed=(\\d+)");

    Playbook(Lab lab, Path directory) {
        this(lab, directory, "ops", "inventory.yml");
    }

    /** Runs the playbook, which must succeed, and returns the number of tasks that reported a change. */
    int changes(String... options) throws Exception {
        String log = succeed(options);
        Matcher recap = RECAP.matcher(log);
        assertThat(recap.find()).as(log).isTrue();
        return Integer.parseInt(recap.group(1));
    }

    String succeed(String... options) throws Exception {
        Lab.Result run = run(options);
        assertThat(run.status()).as(run.output()).isZero();
        return run.output();
    }

    String fail(String... options) throws Exception {
        Lab.Result run = run(options);
        assertThat(run.status()).as(run.output()).isNotZero();
        return run.output();
    }

    Lab.Result lint() throws Exception {
        return onController(List.of("ansible-lint", "--offline", "--strict", "--profile=production"));
    }

    /** Runs a shell command on the admin host, which must succeed. */
    String onAdminHost(String command) throws Exception {
        return lab.require(
                "exec", "lan", "ssh", "-n", "-F", lab.sshConfiguration().toString(), adminHost, command);
    }

    /** Returns how often systemd has started the agent on each host. */
    List<Integer> starts(List<String> hosts) throws Exception {
        List<Integer> starts = new ArrayList<>();
        for (String host : hosts) {
            String count = lab.require(
                    "exec", host, "journalctl -q UNIT=raftkv.service JOB_TYPE=start JOB_RESULT=done | wc -l");
            starts.add(Integer.parseInt(count.strip()));
        }
        return starts;
    }

    /** Returns the option that adds an inventory file with this content. */
    String inventory(String yaml) throws Exception {
        return "--inventory=" + Files.writeString(Files.createTempFile(directory, "inventory", ".yml"), yaml);
    }

    private Lab.Result run(String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "ansible-playbook",
                "site.yml",
                "--inventory=" + inventoryFile,
                "--extra-vars=ansible_host=" + adminHost,
                "--extra-vars=raftkv_ctl_package=" + Lab.built("raftkvctl_*_all.deb"),
                "--extra-vars=raftkv_agent_package=" + Lab.built("raftkv-agent_*_amd64.deb")));
        command.addAll(List.of(options));
        return onController(command);
    }

    /** Runs in a copy of the source, because Ansible writes caches into its working directory. */
    private Lab.Result onController(List<String> command) throws Exception {
        lab.require("exec", "lan", "cp", "--recursive", SOURCE.toString(), directory.toString());
        List<String> line = new ArrayList<>(List.of(
                "exec",
                "lan",
                "env",
                "--chdir=" + directory.resolve("ansible"),
                "HOME=" + directory,
                "PATH=" + PROGRAMS + ":/usr/bin:/bin",
                "LC_ALL=C.UTF-8",
                "ANSIBLE_PIPELINING=true",
                "ANSIBLE_SSH_ARGS=-F " + lab.sshConfiguration()));
        line.addAll(command);
        return lab.run(line.toArray(String[]::new));
    }
}
