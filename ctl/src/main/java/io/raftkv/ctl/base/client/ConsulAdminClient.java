package io.raftkv.ctl.base.client;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.cluster.ConsulSettings;
import java.util.Optional;

/** Reads and changes the settings of the Consul API. Calls throw the same exceptions as {@link AgentClient}. */
public record ConsulAdminClient(AgentClient client) {

    /** Returns the cluster's settings, or empty if the responding agent is too old for the Consul API. */
    public Optional<ConsulSettings> settings() {
        try {
            return Optional.of(client.consulSettings());
        } catch (AgentException e) {
            if (e.errorCode() != ErrorCode.UNKNOWN_PATH) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Enables the API, or renames the datacenter if the API is already enabled. */
    public void enable(String datacenter) {
        client.change("PUT", "/admin/consul", Json.bytes(new ConsulSettings(true, datacenter)));
    }
}
