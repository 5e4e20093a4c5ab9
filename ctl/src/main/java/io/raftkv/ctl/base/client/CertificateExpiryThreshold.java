package io.raftkv.ctl.base.client;

/**
 * The remaining validity at which a certificate is reported. Each threshold is capped at a fraction of the validity
 * period. All fractions are below one third, at which step-ca and cert-manager renew by default.
 */
public enum CertificateExpiryThreshold {
    NOTICE(60, 4),
    /** The alert {@code CertificateExpiresSoon} uses the same values. */
    WARNING(14, 6),
    CRITICAL(2, 12);

    final int days;
    final int validityDivisor;

    CertificateExpiryThreshold(int days, int validityDivisor) {
        this.days = days;
        this.validityDivisor = validityDivisor;
    }
}
