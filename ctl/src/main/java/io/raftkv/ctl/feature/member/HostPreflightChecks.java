package io.raftkv.ctl.feature.member;

import io.raftkv.api.ExitCode;
import io.raftkv.config.ConfigFile;
import io.raftkv.config.EffectiveSetting;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostProblem;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.ShellScript;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.tls.CertificateChain;
import io.raftkv.tls.CertificateNames;
import io.raftkv.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Checks that a host can run a node before anything on it is changed. Each failure includes a remedy. */
record HostPreflightChecks(Host host) {
    /**
     * NTP keeps clocks within milliseconds. Skew matters because a point-in-time restore relies on the leader's clock.
     */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(5);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(30);
    private static final Pattern TLS_FILE = Pattern.compile("(raft\\.)?tls\\.(certificate|key|ca)");
    private static final int FILE_BYTES_MAX = 1 << 20;

    /** The result of a connection attempt. */
    enum PortState {
        OPEN("the port is already in use"),
        REFUSED("connection refused"),
        SILENT("connection timed out; a firewall may be blocking the port"),
        UNKNOWN("the host name cannot be resolved"),
        UNREACHABLE("the host is unreachable");

        private final String description;

        PortState(String description) {
            this.description = description;
        }
    }

    /** Checks that commands can run on the host as root. */
    void requireAccess() {
        host.require(host.privileged("true"));
    }

    /** @param service the agent's service, which may not exist on a new host */
    void requireIdle(HostService service) {
        try {
            if (!service.status().isDown()) {
                throw CtlException.refused(
                        host.node() + ": an agent is already running on the host",
                        "if that agent is a member of this cluster, use its node ID; if it is not"
                                + " needed, stop it: systemctl disable --now raftkv");
            }
        } catch (HostException e) {
            if (e.problem() != HostProblem.SERVICE_UNKNOWN) {
                throw e;
            }
        }
    }

    /** @param addresses the addresses of running members */
    void requireConnectivityTo(List<String> addresses) {
        requirePorts(addresses, PortState.OPEN);
    }

    /** @param addresses a new host's addresses, which must not be in use yet */
    void requireFreePorts(List<String> addresses) {
        requirePorts(addresses, PortState.REFUSED);
    }

    private CtlException connectivityError(String address, PortState portState) {
        return CtlException.refused(
                "from " + host.node() + " to " + address + ": " + portState.description,
                portState == PortState.OPEN
                        ? "stop the process that uses the port, or choose another port"
                        : "members connect to each other's Raft and HTTP ports, in both directions: check names and firewalls");
    }

    private void requirePorts(List<String> addresses, PortState expected) {
        List<String> command = new ArrayList<>(List.of("sh", "-c", ShellScript.load("probe-ports.sh"), "reach"));
        command.addAll(addresses);
        HostCommand probe = HostCommand.of(command.toArray(String[]::new)).withTimeout(PROBE_TIMEOUT);
        for (String line : host.require(probe).lines()) {
            int blank = line.lastIndexOf(' ');
            PortState state = PortState.valueOf(line.substring(blank + 1));
            if (state != expected) {
                throw connectivityError(line.substring(0, blank), state);
            }
        }
    }

    /** Checks the host's clock against a member's clock. */
    void requireClockInSync(Host member) {
        long difference = host.clock().millis() - member.clock().millis();
        if (Math.abs(difference) > MAX_CLOCK_SKEW.toMillis()) {
            throw CtlException.refused(
                    host.node() + ": its clock is " + HumanDuration.formatMillis(Math.abs(difference))
                            + (difference > 0 ? " ahead of" : " behind") + " the clock on " + member.node(),
                    "enable NTP: timedatectl set-ntp true");
        }
    }

    /**
     * @param usable the free disk space, in bytes
     * @param needed the bytes required for data, excluding the disk reserve
     */
    void requireDiskSpace(long usable, long needed, long reserve) {
        if (usable < needed + reserve) {
            throw new CtlException(
                    ExitCode.NO_ROOM,
                    host.node() + ": the data directory has " + HumanSize.format(usable) + " free, but needs "
                            + HumanSize.format(needed) + " for data and " + HumanSize.format(reserve)
                            + " for the disk reserve",
                    "free some disk space on the host, or use a larger disk");
        }
    }

    /**
     * Checks that the host has its own certificates and keys, which cannot be copied from another node.
     *
     * @param member the host that the configuration comes from, which must trust the certificates
     * @param name the host name that clients and other nodes will use for HTTPS
     */
    void requireCertificates(Host member, ConfigFile configuration, String name) throws IOException {
        Map<String, String> files = new LinkedHashMap<>();
        for (EffectiveSetting setting : configuration.settings()) {
            if (TLS_FILE.matcher(setting.key()).matches()) {
                setting.value().filter(value -> !value.isBlank()).ifPresent(file -> files.put(setting.key(), file));
            }
        }
        for (Map.Entry<String, String> each : files.entrySet()) {
            boolean exists =
                    host.run(host.privileged("test", "-s", each.getValue())).isSuccess();
            if (!exists) {
                throw CtlException.refused(
                        host.node() + ": there is no " + each.getValue() + ", which " + member.node() + " uses as "
                                + each.getKey(),
                        "copy the node's certificate, its key and the CA certificate to the host first");
            }
        }
        for (String section : List.of("tls.", "raft.tls.")) {
            String file = files.get(section + "certificate");
            if (file == null) {
                continue;
            }
            List<X509Certificate> chain =
                    CertificateChain.of(certificates(host, file)).certificates();
            CertificateNames names = CertificateNames.of(chain.get(0));
            if (section.equals("tls.") && !names.matches(name)) {
                throw CtlException.refused(
                        host.node() + ": the certificate in " + file + " is for " + names + ", not for " + name,
                        "install a certificate that has " + name + " as a subject alternative name");
            }
            String caFile = files.get(section + "ca");
            List<X509Certificate> trusted = caFile == null ? chain : certificates(member, caFile);
            if (caFile != null && chain.stream().noneMatch(each -> PemFiles.isSignedByAny(each, trusted))) {
                throw CtlException.refused(
                        host.node() + ": the certificate in " + file + " is not signed by any CA that " + member.node()
                                + " trusts, in " + caFile,
                        "install a certificate signed by the cluster's CA");
            }
        }
    }

    private static List<X509Certificate> certificates(Host from, String file) throws IOException {
        return PemFiles.certificates(Path.of(file), from.read(file, FILE_BYTES_MAX));
    }
}
