package io.raftkv.ctl.service.diagnosis;

import io.raftkv.api.cluster.ClusterRecord;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.RecordClient;
import io.raftkv.ctl.base.output.CtlException;
import java.util.List;

/** Reads and writes the cluster's {@link FormerHost} records, which are named {@code former-host/<host>}. */
public record FormerHostClient(AgentClient client) {
    private static final String PREFIX = "former-host/";

    /** Returns the valid records, because any client can write the records of an unsecured cluster. */
    public List<FormerHost> list() {
        return new RecordClient(client)
                .list(PREFIX, FormerHost.class).values().stream()
                        .map(ClusterRecord::value)
                        .filter(host -> host.http() != null
                                && !host.http().isBlank()
                                && host.location() != null
                                && host.location().invalidField().isEmpty())
                        .toList();
    }

    /** @throws CtlException if the host cannot be recorded */
    public void put(FormerHost host) {
        host.location().invalidField().ifPresent(field -> {
            throw CtlException.refused("its " + field + " contains unsupported characters");
        });
        new RecordClient(client).put(PREFIX + host.name(), host);
    }

    public void delete(FormerHost host) {
        new RecordClient(client).delete(PREFIX + host.name());
    }
}
