package io.raftkv.ctl.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;

/** Finds the ports of a node that a client without credentials can use from another network namespace. */
public final class OpenPorts {
    private static final Path SCRIPT =
            Path.of("../ctl/src/test/resources/io/raftkv/ctl/open-ports").toAbsolutePath();
    /** The kernel's table also exists in a container without {@code ss}. State 0A is LISTEN. */
    private static final String LIST_PORTS =
            "cat /proc/net/tcp* | sed -n 's/^ *[0-9]*: [0-9A-F]*:\\([0-9A-F]*\\) [0-9A-F:]* 0A .*/\\1/p'";

    /** Runs a script that must succeed, and returns its output. */
    public interface Shell {
        String run(String script) throws Exception;
    }

    private OpenPorts() {}

    /** Tries every port on which anything in the node's namespace listens. */
    public static List<Integer> of(Shell node, String address, Shell client) throws Exception {
        List<String> ports = node.run(LIST_PORTS)
                .lines()
                .map(hex -> Integer.toString(Integer.parseInt(hex, 16)))
                .distinct()
                .toList();
        assertThat(ports).as("the listening ports").isNotEmpty();
        return client.run(SCRIPT + " " + address + " " + String.join(" ", ports))
                .lines()
                .map(Integer::valueOf)
                .toList();
    }
}
