package io.raftkv.tls;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** The host names and addresses that a certificate is valid for, as clients interpret them (RFC 6125). */
public record CertificateNames(List<String> names) {
    /** GeneralName tags from RFC 5280. */
    private static final int DNS_NAME = 2;

    private static final int IP_ADDRESS = 7;

    private static final String LABEL = "[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?";
    private static final Pattern NAME =
            Pattern.compile("(?=.{1,253}$)(?![0-9.]+$)(\\*\\.)?(" + LABEL + "\\.)*" + LABEL);
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    private static final Pattern IPV4 = Pattern.compile("(" + OCTET + "\\.){3}" + OCTET);

    public CertificateNames {
        names = List.copyOf(names);
    }

    public static CertificateNames of(X509Certificate certificate) throws IOException {
        List<String> names = new ArrayList<>();
        try {
            Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
            for (List<?> each : alternatives == null ? List.<List<?>>of() : alternatives) {
                if (each.get(0).equals(DNS_NAME) || each.get(0).equals(IP_ADDRESS)) {
                    names.add(each.get(1).toString());
                }
            }
            if (names.isEmpty()) {
                for (Rdn part :
                        new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                    if (part.getType().equalsIgnoreCase("CN")) {
                        names.add(part.getValue().toString());
                    }
                }
            }
        } catch (CertificateParsingException | InvalidNameException e) {
            throw new IOException("the names in the certificate cannot be read: " + e.getMessage(), e);
        }
        return new CertificateNames(names);
    }

    /** Returns the subject alternative names that are DNS names. */
    static List<String> dnsNames(X509Certificate certificate) throws CertificateParsingException {
        Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
        return alternatives == null
                ? List.of()
                : alternatives.stream()
                        .filter(each -> each.get(0).equals(DNS_NAME))
                        .map(each -> each.get(1).toString())
                        .toList();
    }

    /** Returns the issuer's name for messages. */
    public static String issuer(X509Certificate certificate) {
        return shorten(certificate.getIssuerX500Principal().getName());
    }

    /** Returns the subject's name for messages. */
    public static String subject(X509Certificate certificate) {
        return shorten(certificate.getSubjectX500Principal().getName());
    }

    private static String shorten(String distinguishedName) {
        return distinguishedName.replaceFirst("^CN=([^=]*)$", "$1");
    }

    /** Returns whether the text is a valid DNS name for a certificate. The first label may be {@code *}. */
    public static boolean isDnsName(String text) {
        return NAME.matcher(text).matches();
    }

    /** Returns whether the text is a valid DNS name or an IP address. */
    public static boolean isHost(String text) {
        return isDnsName(text) || address(text).isPresent();
    }

    /** Parses an IP address literal without a DNS lookup. */
    public static Optional<InetAddress> address(String text) {
        if (!IPV4.matcher(text).matches() && !text.contains(":")) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    InetAddress.getByName(text.contains(":") && !text.startsWith("[") ? "[" + text + "]" : text));
        } catch (UnknownHostException | IllegalArgumentException none) {
            return Optional.empty();
        }
    }

    /**
     * Returns whether the certificate is valid for a host.
     *
     * @param host a name or an address, as in a URL
     */
    public boolean matches(String host) {
        String normalized = address(host).map(InetAddress::getHostAddress).orElse(host);
        String wildcard = normalized.replaceFirst("^[^.]+", "*");
        return names.stream().anyMatch(name -> name.equalsIgnoreCase(normalized) || name.equalsIgnoreCase(wildcard));
    }

    @Override
    public String toString() {
        return String.join(", ", names);
    }
}
