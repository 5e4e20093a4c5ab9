package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.core.NodeImpl;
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

    /** Returns a member's services, or {@code null} if the member does not run in this process. */
    static RaftkvServiceFactory find(String groupId, String peerId) {
        return NodeManager.getInstance().get(groupId, PeerId.parsePeer(peerId)) instanceof NodeImpl node
                        && node.getServiceFactory() instanceof RaftkvServiceFactory services
                ? services
                : null;
    }

    long currentTerm() {
        return term.term();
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
