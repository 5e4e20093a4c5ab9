package io.raftkv.ctl.review;

import io.raftkv.ctl.access.Protection;
import io.raftkv.ctl.client.CertificateExpiry;
import java.util.List;

/** What protects one node. */
record NodeSecuritySummary(String node, Protection protection, List<CertificateExpiry> certificates) {}
