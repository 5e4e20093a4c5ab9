package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the example playbook with an INI inventory that has only IP addresses. The admin host imitates Red Hat, with the
 * real rpm and dnf.
 */
@Tag("release-platforms")
final class LabAnsibleAddressesIT {
    /** Registers Debian's Java and shell with rpm, because the host has no repositories. */
    private static final String IMITATE_RED_HAT = """
            set -e
            printf 'NAME="Rocky Linux"\\nID=rocky\\nVERSION_ID=9.4\\n' >/usr/lib/os-release
            echo 'Rocky Linux release 9.4 (Blue Onyx)' >/etc/redhat-release
            rm /etc/debian_version
            cat >base.spec <<END
            Name: base
            Version: 9
            Release: 1
            Summary: The host's programs
            License: MIT
            BuildArch: noarch
            Provides: java-17-headless /bin/sh system-release(releasever) = 9
            %description
            %files
            END
            rpmbuild --quiet -bb --define '_rpmdir /root' base.spec
            dnf --assumeyes --releasever=9 install /root/noarch/base-9-1.noarch.rpm
            """;

    private static final String INVENTORY = """
            [raftkv_admin]
            ops

            [raftkv_admin:vars]
            raftkv_tokens={"app": ["--write", "app/"]}

            [raftkv_nodes]
            """;

    @TempDir
    private Path directory;

    @Test
    void shouldMatchHostsByAddressAndInstallTheRpm() throws Exception {
        try (Lab lab = Lab.up(3, LabOption.BARE, LabOption.WORKSTATION, LabOption.DNF, LabOption.DEBIAN_13)) {
            lab.require("exec", "ops", IMITATE_RED_HAT);
            List<String> addresses = new ArrayList<>();
            for (String node : LabOperator.NODES) {
                addresses.add(lab.require("exec", "ops", "getent hosts " + node).split(" ")[0]);
            }
            Path inventory = Files.writeString(directory.resolve("hosts.ini"), INVENTORY + addresses.get(1) + "\n");
            Playbook playbook = new Playbook(lab, directory, "ops", inventory.toString());
            String[] packages = {
                "--extra-vars=raftkv_ctl_package=" + Lab.built("raftkvctl-*.noarch.rpm"),
                "--extra-vars=raftkv_admin_agent_package=" + Lab.built("raftkv-agent-*.x86_64.rpm")
            };

            playbook.succeed(packages);
            assertThat(playbook.onAdminHost("sudo dnf list --installed && raftkv-agent --version"))
                    .contains("raftkvctl.noarch");

            Files.writeString(
                    inventory,
                    INVENTORY + "%s raftkv_spare=false\n%s\n%s raftkv_spare=yes\n".formatted(addresses.toArray()));
            assertThat(playbook.changes(packages)).isOne();
            assertThat(playbook.onAdminHost("raftkvctl cluster nodes | tr -s ' '"))
                    .containsPattern("node1 Voter .* " + addresses.get(1) + ":7000")
                    .containsPattern("node2 Voter .* " + addresses.get(0) + ":7000")
                    .containsPattern("node3 Nonvoter .* " + addresses.get(2) + ":7000");
            assertThat(playbook.succeed(packages)).contains("changed=0").doesNotContain("raftkvctl remove");

            playbook.onAdminHost("raftkvctl remove node3 --wipe --yes");
            assertThat(playbook.fail(packages))
                    .contains("node3 was removed from the cluster", "raftkvctl replace node3");

            playbook.onAdminHost("raftkvctl replace node3 --yes");
            assertThat(playbook.changes(packages)).isZero();
        }
    }
}
