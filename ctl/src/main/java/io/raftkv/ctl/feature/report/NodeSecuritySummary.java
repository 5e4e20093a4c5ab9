package io.raftkv.ctl.feature.report;

import io.raftkv.ctl.base.client.CertificateExpiry;
import io.raftkv.ctl.service.credentials.SecurityMode;
import java.util.List;

/** A node's security mode and certificates. */
record NodeSecuritySummary(String node, SecurityMode protection, List<CertificateExpiry> certificates) {}
