package io.raftkv.ctl.access;

import io.raftkv.api.ConfigResponse;
import io.raftkv.api.ReportedSetting;
import io.raftkv.ctl.client.AgentClient;
import java.util.Optional;

record MemberSecurity(String id, AgentClient agent, ConfigResponse config) {
    Protection protection() {
        return Protection.of(config);
    }

    Optional<ReportedSetting> setting(String key) {
        return config.settings().stream().filter(each -> each.key().equals(key)).findFirst();
    }
}
