package io.raftkv.ctl.feature.report;

import io.raftkv.ctl.base.client.CertificateExpiry;
import io.raftkv.ctl.service.credentials.Protection;
import java.util.List;

/** What protects one node. */
record NodeSecuritySummary(String node, Protection protection, List<CertificateExpiry> certificates) {}
