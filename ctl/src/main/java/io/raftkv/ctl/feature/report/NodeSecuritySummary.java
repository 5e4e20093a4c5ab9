package io.raftkv.ctl.feature.report;

import io.raftkv.ctl.base.client.CertificateExpiry;
import io.raftkv.ctl.service.credentials.SecurityMode;
import java.util.List;

/** What protects one node. */
record NodeSecuritySummary(String node, SecurityMode protection, List<CertificateExpiry> certificates) {}
