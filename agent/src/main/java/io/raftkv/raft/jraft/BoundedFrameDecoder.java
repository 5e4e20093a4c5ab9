package io.raftkv.raft.jraft;

import com.alipay.remoting.CommandDecoder;
import com.alipay.remoting.ProtocolCode;
import com.alipay.remoting.ProtocolManager;
import com.alipay.remoting.rpc.RpcCommandType;
import com.alipay.remoting.rpc.RpcRemoting;
import com.alipay.remoting.rpc.protocol.RpcProtocol;
import com.alipay.remoting.rpc.protocol.RpcProtocolV2;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.AttributeKey;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the memory that the Raft port uses for incoming data. By itself, the transport waits for as many bytes as a
 * frame announces, up to two gibibytes, from anybody who connects. The process would run out of memory long before.
 *
 * <p>A frame is refused if its header announces more than this program ever sends. It is also refused when all
 * incomplete frames together get too large. In both cases, the connection is closed.
 */
final class BoundedFrameDecoder implements CommandDecoder {
    /**
     * More than any entry that the configuration allows: the largest request body or batch, with its key, after as many
     * small entries as the engine sends together. If it were less, such an entry would be sent and refused forever, and
     * no write after it could be committed.
     */
    static final int FRAME_BYTES_MAX = 80 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(BoundedFrameDecoder.class);
    private static final AttributeKey<Long> BUFFERED = AttributeKey.valueOf("raftkv.gathered");

    private static final AtomicLong BUFFERED_BYTES = new AtomicLong();
    private static final long BUFFERED_BYTES_MAX =
            Math.max(FRAME_BYTES_MAX, Runtime.getRuntime().maxMemory() / 4);
    /** Of class name (2), header (2) and content (4). */
    private static final int LENGTHS_BYTES = 8;

    private final CommandDecoder delegate;
    private final int typeOffset;
    private final int requestLengthsOffset;

    /** @param typeOffset where the type stands in the header, which the versions of the protocol differ in */
    private BoundedFrameDecoder(CommandDecoder delegate, int typeOffset, int requestLengthsOffset) {
        this.delegate = delegate;
        this.typeOffset = typeOffset;
        this.requestLengthsOffset = requestLengthsOffset;
    }

    /** For every connection of this process, in both directions. Call it once, before the first connection. */
    static void install() {
        try {
            // Registers the transport's own protocols, which the lines below replace.
            Class.forName(RpcRemoting.class.getName());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
        CommandDecoder v1Decoder = new BoundedFrameDecoder(new RpcProtocol().getDecoder(), 1, 14);
        ProtocolManager.unRegisterProtocol(RpcProtocol.PROTOCOL_CODE);
        ProtocolManager.registerProtocol(
                new RpcProtocol() {
                    @Override
                    public CommandDecoder getDecoder() {
                        return v1Decoder;
                    }
                },
                ProtocolCode.fromBytes(RpcProtocol.PROTOCOL_CODE));
        CommandDecoder v2Decoder = new BoundedFrameDecoder(new RpcProtocolV2().getDecoder(), 2, 16);
        ProtocolManager.unRegisterProtocol(RpcProtocolV2.PROTOCOL_CODE);
        ProtocolManager.registerProtocol(
                new RpcProtocolV2() {
                    @Override
                    public CommandDecoder getDecoder() {
                        return v2Decoder;
                    }
                },
                ProtocolCode.fromBytes(RpcProtocolV2.PROTOCOL_CODE));
    }

    @Override
    public void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws Exception {
        long length = length(in);
        if (length > FRAME_BYTES_MAX) {
            reject(context, in, "frame too large, or not a frame");
            return;
        }
        boolean incomplete = length < 0 || in.readableBytes() < length;
        if (!reserve(context.channel(), incomplete ? in.readableBytes() : 0)) {
            reject(context, in, "too much unfinished data");
            return;
        }
        if (!incomplete) {
            delegate.decode(context, in, out);
        }
    }

    /**
     * The length of the frame that begins at the reader index, -1 until it is known; too large for one that is none.
     */
    private long length(ByteBuf in) {
        int start = in.readerIndex();
        if (in.readableBytes() <= typeOffset) {
            return -1;
        }
        byte type = in.getByte(start + typeOffset);
        boolean request = type == RpcCommandType.REQUEST || type == RpcCommandType.REQUEST_ONEWAY;
        if (!request && type != RpcCommandType.RESPONSE) {
            return Long.MAX_VALUE;
        }
        // Where a request has a timeout of four bytes, a response has a status of two.
        int offset = request ? requestLengthsOffset : requestLengthsOffset - Short.BYTES;
        if (in.readableBytes() < offset + LENGTHS_BYTES) {
            return -1;
        }
        int name = in.getShort(start + offset);
        int header = in.getShort(start + offset + Short.BYTES);
        int content = in.getInt(start + offset + 2 * Short.BYTES);
        return name < 0 || header < 0 || content < 0
                ? Long.MAX_VALUE
                : (long) offset + LENGTHS_BYTES + name + header + content;
    }

    /** Sets what this channel has gathered. @return false when that is too much together with the others */
    private static boolean reserve(Channel channel, long bytes) {
        Long before = channel.attr(BUFFERED).get();
        if (before == null) {
            if (bytes == 0) {
                return true;
            }
            channel.closeFuture().addListener(closed -> release(channel));
            before = 0L;
        }
        channel.attr(BUFFERED).set(bytes);
        return BUFFERED_BYTES.addAndGet(bytes - before) <= BUFFERED_BYTES_MAX || bytes == 0;
    }

    private static void release(Channel channel) {
        Long buffered = channel.attr(BUFFERED).getAndSet(0L);
        BUFFERED_BYTES.addAndGet(-buffered);
    }

    private static void reject(ChannelHandlerContext context, ByteBuf in, String reason) {
        LOG.debug(
                "closing a connection to the raft port remote={} reason={}",
                context.channel().remoteAddress(),
                reason);
        in.skipBytes(in.readableBytes());
        context.close();
    }
}
