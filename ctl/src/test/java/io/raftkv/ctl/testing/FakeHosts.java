package io.raftkv.ctl.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Simulates the hosts {@code host1} to {@code host9} with fake {@code ssh} and {@code systemctl} scripts. Each host is
 * a directory, and a host without a directory is unreachable.
 */
public final class FakeHosts {
    /** A fake {@code ssh} that finds the host among its arguments and runs its last argument locally. */
    private static final String SSH = """
            #!/bin/sh
            case " $* " in *" -O "*) exit 255 ;; esac
            for line; do host=$last; last=$line; done
            case $host in --) host=$before ;; esac
            for word; do case $word in host[0-9]) host=$word ;; esac; done
            if [ ! -d "%1$s/$host" ]; then
                echo "ssh: connect to host $host port 22: No route to host" >&2; exit 255
            fi
            HOST=$host PATH=%1$s/bin:$PATH; export HOST PATH
            eval "$(printf %%s "$last" | sed -e "s|/etc/systemd/system/|%1$s/$host/units/|g" \\
                -e "s|/etc/raftkv\\\\b|%1$s/$host/config|g" -e "s|/var/lib/raftkvctl|%1$s/$host/packages|g")"
            """;

    private static final String SYSTEMCTL = """
            #!/bin/sh
            echo "$HOST $*" >>"%1$s/calls"
            case $1 in
                start) echo active >"%1$s/$HOST/state" ;;
                stop) echo inactive >"%1$s/$HOST/state" ;;
                show) echo LoadState=loaded; echo "ActiveState=$(cat "%1$s/$HOST/state")"; echo SubState=x ;;
            esac
            """;

    /** Resolves every host name without asking a name server. */
    private static final String GETENT = """
            #!/bin/sh
            [ "$1" = ahosts ] || exec /usr/bin/getent "$@"
            """;

    private final Path home;

    private FakeHosts(Path home) {
        this.home = home;
    }

    public static FakeHosts in(Path home) throws IOException {
        FakeHosts hosts = new FakeHosts(home);
        Files.createDirectories(home.resolve("bin"));
        hosts.program("ssh", SSH);
        hosts.program("bin/systemctl", SYSTEMCTL);
        hosts.program("bin/journalctl", "#!/bin/sh\n");
        hosts.program("bin/getent", GETENT);
        return hosts;
    }

    /** Writes an executable script. In {@code text}, {@code %1$s} expands to the directory that contains the hosts. */
    public void program(String name, String text) throws IOException {
        Path file = Files.writeString(home.resolve(name), text.formatted(home));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** Gives every host this {@code /etc/fstab}, and returns its file. */
    public Path fstab(String text) throws IOException {
        program("bin/findmnt", """
                #!/bin/sh
                [ "$1" != --fstab ] || set -- --tab-file %1$s/fstab "$@"
                PATH=${PATH#*:} exec findmnt "$@"
                """);
        return Files.writeString(home.resolve("fstab"), text);
    }

    /** Returns the path of the fake {@code ssh}, for use as {@code RAFTKVCTL_SSH}. */
    public String ssh() {
        return home.resolve("ssh").toString();
    }

    /** Returns the data directory on the host, which does not have to exist. */
    public Path data(int host) {
        return home.resolve("host" + host + "/data");
    }

    /** Returns a path on the host, where {@code config} replaces {@code /etc/raftkv}. */
    public Path file(int host, String path) {
        return home.resolve("host" + host).resolve(path);
    }

    /** Creates the host, with its service in the given systemd state, such as {@code active} or {@code inactive}. */
    public void start(int host, String state) throws IOException {
        Files.createDirectories(data(host));
        Files.writeString(home.resolve("host" + host + "/state"), state + "\n");
    }

    /** Returns the recorded calls of {@code systemctl} and other fake programs, one per line. */
    public String calls() throws IOException {
        Path calls = home.resolve("calls");
        return Files.exists(calls) ? Files.readString(calls) : "";
    }
}
