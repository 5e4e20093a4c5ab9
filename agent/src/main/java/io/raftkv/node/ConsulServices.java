package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.node.expiry.SessionService;
import io.raftkv.statemachine.ConsulRecord;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The node's services behind the Consul API. They also serve on a drained node, because Consul clients know only one
 * address.
 *
 * @param settings supplies the record that this node has applied, if the API is enabled
 * @param adminWriter proposes an operator's command on the leader
 */
public record ConsulServices(
        Supplier<Optional<ConsulRecord>> settings,
        Function<Command, CompletableFuture<?>> adminWriter,
        KvService keys,
        TransactionService transactions,
        SessionService sessions) {

    public static ApiException notEnabled() {
        return new ApiException(
                ErrorCode.NOT_SUPPORTED,
                "the Consul API and key flags are not enabled on this cluster. Remedy: raftkvctl consul enable");
    }

    /** Enables the Consul API, or renames its datacenter. */
    public CompletableFuture<?> enable(Bytes datacenter) {
        return adminWriter.apply(new Command.EnableConsul(datacenter));
    }
}
