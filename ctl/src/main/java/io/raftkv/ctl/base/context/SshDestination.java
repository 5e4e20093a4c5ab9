package io.raftkv.ctl.base.context;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts of an {@code ssh} destination.
 *
 * @param user the login name, or {@code null} for the SSH client's default
 * @param host a host name, an ssh_config(5) alias, or an IP address without brackets
 * @param port the port, or {@code null} for the SSH client's default
 */
public record SshDestination(String user, String host, Integer port) {
    private static final Pattern URL = Pattern.compile("ssh://(?:(.+)@)?(?:\\[(.+)]|([^:/]+))(?::(\\d{1,5}))?/?");

    /** Parses {@code [user@]host} or {@code ssh://[user@]host[:port]}. */
    public static SshDestination parse(String text) {
        Matcher url = URL.matcher(text);
        if (url.matches()) {
            return new SshDestination(
                    url.group(1),
                    url.group(2) == null ? url.group(3) : url.group(2),
                    url.group(4) == null ? null : Integer.valueOf(url.group(4)));
        }
        int at = text.lastIndexOf('@');
        return new SshDestination(at < 0 ? null : text.substring(0, at), text.substring(at + 1), null);
    }

    /** Returns the host as it appears in a URL. */
    public String urlHost() {
        return host.contains(":") ? "[" + host + "]" : host;
    }

    @Override
    public String toString() {
        String login = user == null ? "" : user + "@";
        return port == null ? login + host : "ssh://" + login + urlHost() + ":" + port;
    }
}
