package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.raftkv.raft.EngineOptions;
import io.raftkv.raft.PeerAddress;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** Supplies JRaft with the log and term storage, the voters' known log positions and the peer TLS settings. */
final class RaftkvServiceFactory extends DefaultJRaftServiceFactory {
    private final JraftLogStorage log;
    private final JraftTermStorage term;
    private final ToLongFunction<PeerAddress> reached;
    private final Optional<PeerTlsHandlerFactory> tls;

    RaftkvServiceFactory(
            JraftLogStorage log,
            JraftTermStorage term,
            ToLongFunction<PeerAddress> reached,
            Optional<PeerTlsHandlerFactory> tls) {
        this.log = log;
        this.term = term;
        this.reached = reached;
        this.tls = tls;
    }

    Optional<PeerTlsHandlerFactory> tls() {
        return tls;
    }

    /** Returns a committed index that the voter's log is known to have reached, or 0. See {@link EngineOptions}. */
    long knownMatchIndex(PeerId voter) {
        return reached.applyAsLong(PeerConverter.fromEngine(voter));
    }

    @Override
    public LogStorage createLogStorage(String uri, RaftOptions options) {
        return log;
    }

    @Override
    public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
        return term;
    }
}
