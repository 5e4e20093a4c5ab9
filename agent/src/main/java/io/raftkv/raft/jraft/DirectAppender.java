package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogEntry;
import io.raftkv.raft.OutcomeUnknownException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends entries on the calling thread. The engine's {@code apply} hands each entry to a batching thread, which would
 * only add a wakeup because the proposer has already batched the commands.
 */
final class DirectAppender {
    private static final Logger LOG = LoggerFactory.getLogger(DirectAppender.class);
    private static final String ENTRY = NodeImpl.class.getName() + "$LogEntryAndClosure";
    private static final long ANY_TERM = -1;

    private final NodeImpl node;
    private final MethodHandle append;
    private final MethodHandle create;
    private final MethodHandle setEntry;
    private final MethodHandle setDone;
    private final MethodHandle setTerm;

    /**
     * Looks up the engine's append path.
     *
     * @throws IllegalStateException if this engine version is incompatible
     */
    DirectAppender(NodeImpl node) {
        this.node = node;
        try {
            Class<?> type = Class.forName(ENTRY, false, NodeImpl.class.getClassLoader());
            MethodHandles.Lookup lookup = MethodHandles.privateLookupIn(type, MethodHandles.lookup());
            create = lookup.findConstructor(type, MethodType.methodType(void.class))
                    .asType(MethodType.methodType(Object.class));
            setEntry = setter(lookup, type, "entry", LogEntry.class);
            setDone = setter(lookup, type, "done", Closure.class);
            setTerm = setter(lookup, type, "expectedTerm", long.class);
            append = MethodHandles.privateLookupIn(NodeImpl.class, MethodHandles.lookup())
                    .findVirtual(NodeImpl.class, "executeApplyingTasks", MethodType.methodType(void.class, List.class));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this Raft engine version has an incompatible append path", e);
        }
    }

    private static MethodHandle setter(MethodHandles.Lookup lookup, Class<?> type, String name, Class<?> value)
            throws ReflectiveOperationException {
        return lookup.findSetter(type, name, value).asType(MethodType.methodType(void.class, Object.class, value));
    }

    /**
     * Appends one entry.
     *
     * @throws OutcomeUnknownException if the engine fails, because the entry may already be in the log
     */
    void append(ByteBuffer data, Closure done) {
        LogEntry entry = new LogEntry();
        entry.setData(data);
        try {
            Object task = (Object) create.invokeExact();
            setEntry.invokeExact(task, entry);
            setDone.invokeExact(task, done);
            setTerm.invokeExact(task, ANY_TERM);
            List<Object> tasks = new ArrayList<>(1);
            tasks.add(task);
            append.invoke(node, tasks);
        } catch (Error e) {
            throw e;
        } catch (Throwable e) { // declared by method handles
            LOG.error("the engine failed while it appended an entry", e);
            throw new OutcomeUnknownException("the engine failed while it appended the entry: " + e);
        }
    }
}
