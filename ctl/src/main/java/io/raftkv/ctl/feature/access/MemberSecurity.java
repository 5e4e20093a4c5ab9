package io.raftkv.ctl.feature.access;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.api.node.ReportedSetting;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.service.credentials.SecurityMode;
import java.util.Optional;

/** A reachable member's effective configuration, which determines its security mode, and a client for that member. */
record MemberSecurity(String id, String version, AgentClient agent, ConfigResponse config) {
    SecurityMode securityMode() {
        return SecurityMode.of(config);
    }

    boolean hasJwtSecret() {
        return config.value(CredentialInstallPlan.JWT_SECRET_KEY).isPresent();
    }

    Optional<ReportedSetting> setting(String key) {
        return config.settings().stream().filter(each -> each.key().equals(key)).findFirst();
    }
}
