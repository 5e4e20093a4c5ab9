package io.raftkv.raft.jraft;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;

/**
 * A part of the engine or its libraries that we need and that they have no call for, found by its name.
 *
 * <p>Whoever uses it from a thread of ours has to keep the engine's order of locks: first the node's lock, after it
 * those of the timers, the replicators, the ballot box, the snapshot executor and the log manager, one at a time. A
 * thread that holds one of these never asks for the node's lock. {@code NodeImpl.stepDown} takes most of them in this
 * order.
 */
final class EngineInternals {
    private EngineInternals() {}

    /** @throws IllegalStateException if this version of the engine has no such field */
    static <T> T field(Object owner, String name, Class<T> type) {
        try {
            return type.cast(field(owner, name).get(owner));
        } catch (ReflectiveOperationException e) {
            throw missing(name, e);
        }
    }

    /** @throws IllegalStateException if this version of the engine has no such field */
    static void set(Object owner, String name, long value) {
        try {
            field(owner, name).setLong(owner, value);
        } catch (ReflectiveOperationException e) {
            throw missing(name, e);
        }
    }

    /**
     * Calls the method of this name that has as many parameters.
     *
     * @throws IllegalStateException if this version of the engine has no such method, or if it fails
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

    /** No stream: this runs first when a leader has died, and its lambdas would be linked while clients wait. */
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
