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
 * Limits the memory that the Raft port uses for incoming data. By default, the transport buffers a frame's declared
 * length, up to 2 GiB, from any client, which would exhaust the process's memory.
 *
 * <p>The connection is closed if a frame header declares more than an agent ever sends, or if the total size of all
 * incomplete frames exceeds a limit.
 */
final class BoundedFrameDecoder implements CommandDecoder {
    /**
     * Exceeds any entry that the configuration allows: the largest request body or batch with its key, plus the small
     * entries that the engine sends with it. With a lower limit, such an entry would be resent and rejected forever,
     * blocking all later writes.
     */
    static final int FRAME_BYTES_MAX = 80 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(BoundedFrameDecoder.class);
    private static final AttributeKey<Long> BUFFERED = AttributeKey.valueOf("raftkv.gathered");

    private static final AtomicLong BUFFERED_BYTES = new AtomicLong();
    private static final long BUFFERED_BYTES_MAX =
            Math.max(FRAME_BYTES_MAX, Runtime.getRuntime().maxMemory() / 4);
    /** Size of the length fields: class name (2), header (2) and content (4). */
    private static final int LENGTHS_BYTES = 8;

    private final CommandDecoder delegate;
    private final int typeOffset;
    private final int requestLengthsOffset;

    /**
     * Wraps a decoder.
     *
     * @param typeOffset the offset of the header's type field, which differs between protocol versions
     */
    private BoundedFrameDecoder(CommandDecoder delegate, int typeOffset, int requestLengthsOffset) {
        this.delegate = delegate;
        this.typeOffset = typeOffset;
        this.requestLengthsOffset = requestLengthsOffset;
    }

    /**
     * Installs the limit for all inbound and outbound connections in this process. Call once, before the first
     * connection.
     */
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
     * Returns the length of the frame at the reader index, -1 if it is not yet known, or {@code Long.MAX_VALUE} if the
     * header is invalid.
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
        // A response has a two-byte status in place of a request's four-byte timeout.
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

    /**
     * Records the number of bytes buffered for a channel.
     *
     * @return false if the total for all channels exceeds the limit
     */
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
