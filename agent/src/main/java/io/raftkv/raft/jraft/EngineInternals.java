package io.raftkv.raft.jraft;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;

/**
 * Provides reflective access to parts of the engine and its libraries that have no public API. ADR 1 lists them.
 *
 * <p>Callers on RaftKV threads must follow the engine's lock order: first the node's lock, then, one at a time, the
 * locks of the timers, replicators, ballot box, snapshot executor and log manager. A thread that holds one of these
 * must never acquire the node's lock. {@code NodeImpl.stepDown} takes most of them in this order.
 */
final class EngineInternals {
    private EngineInternals() {}

    /**
     * Reads a field.
     *
     * @throws IllegalStateException if this engine version has no such field
     */
    static <T> T field(Object owner, String name, Class<T> type) {
        try {
            return type.cast(field(owner, name).get(owner));
        } catch (ReflectiveOperationException e) {
            throw missing(name, e);
        }
    }

    /**
     * Sets a field.
     *
     * @throws IllegalStateException if this engine version has no such field
     */
    static void set(Object owner, String name, long value) {
        try {
            field(owner, name).setLong(owner, value);
        } catch (ReflectiveOperationException e) {
            throw missing(name, e);
        }
    }

    /**
     * Invokes the method with the given name and number of parameters.
     *
     * @throws IllegalStateException if this engine version has no such method, or if the method fails
     */
    static void call(Object owner, String name, Object... arguments) {
        try {
            Method method = method(owner, name, arguments.length);
            method.setAccessible(true);
            method.invoke(owner, arguments);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("the engine failed in " + name, e.getCause());
        } catch (ReflectiveOperationException e) {
            throw missing(name, e);
        }
    }

    /**
     * Finds a method without using streams. This first runs during a failover, where linking lambdas would delay
     * clients.
     */
    private static Method method(Object owner, String name, int parameters) throws NoSuchMethodException {
        for (Method method : owner.getClass().getDeclaredMethods()) {
            if (method.getName().equals(name) && method.getParameterCount() == parameters) {
                return method;
            }
        }
        throw new NoSuchMethodException(name);
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static IllegalStateException missing(String name, ReflectiveOperationException cause) {
        return new IllegalStateException("this version of the engine has no " + name, cause);
    }
}
