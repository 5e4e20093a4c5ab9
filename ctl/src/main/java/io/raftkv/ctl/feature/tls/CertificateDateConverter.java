package io.raftkv.ctl.feature.tls;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;

/** Converts certificate expiry times for the reports of the {@code tls} subcommands. */
final class CertificateDateConverter {
    private CertificateDateConverter() {}

    static long notAfterMillis(X509Certificate certificate) {
        return certificate.getNotAfter().getTime();
    }

    static LocalDate toLocalDate(long millis) {
        return LocalDate.ofInstant(Instant.ofEpochMilli(millis), ZoneId.systemDefault());
    }
}
