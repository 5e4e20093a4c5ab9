package io.raftkv.command;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * An immutable byte string for keys and values, ordered as unsigned bytes. Keys are arbitrary bytes, not text.
 *
 * <p>{@link #wrap} and {@link #unsafeArray} share the array with the caller, which must not modify it. Otherwise, the
 * write path would copy each value four times.
 */
public final class Bytes implements Comparable<Bytes> {
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    private final byte[] array;
    private int hash;

    private Bytes(byte[] array) {
        this.array = array;
    }

    /** Wraps {@code array} without copying it. The caller must not modify it afterward. */
    public static Bytes wrap(byte[] array) {
        return array.length == 0 ? EMPTY : new Bytes(array);
    }

    public static Bytes utf8(String text) {
        return wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the backing array, which the caller must not modify. */
    public byte[] unsafeArray() {
        return array;
    }

    public int length() {
        return array.length;
    }

    public Bytes concat(Bytes suffix) {
        byte[] joined = Arrays.copyOf(array, array.length + suffix.array.length);
        System.arraycopy(suffix.array, 0, joined, array.length, suffix.array.length);
        return new Bytes(joined);
    }

    public boolean isEmpty() {
        return array.length == 0;
    }

    public boolean startsWith(Bytes prefix) {
        return array.length >= prefix.array.length
                && Arrays.equals(array, 0, prefix.array.length, prefix.array, 0, prefix.array.length);
    }

    /** Returns the smallest byte string greater than all strings with this prefix, or {@code null} if there is none. */
    public Bytes endOfPrefix() {
        for (int i = array.length - 1; i >= 0; i--) {
            if (array[i] != (byte) 0xff) {
                byte[] end = Arrays.copyOf(array, i + 1);
                end[i]++;
                return wrap(end);
            }
        }
        return null;
    }

    /** Returns the smallest byte string greater than this one, which is this string followed by a zero byte. */
    public Bytes successor() {
        return wrap(Arrays.copyOf(array, array.length + 1));
    }

    /** Decodes the bytes as UTF-8, replacing malformed input. Use the result for display only, never for comparison. */
    public String toUtf8() {
        return new String(array, StandardCharsets.UTF_8);
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(array, other.array);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes bytes && Arrays.equals(array, bytes.array);
    }

    @Override
    public int hashCode() {
        if (hash == 0) {
            hash = Arrays.hashCode(array);
        }
        return hash;
    }

    /** Returns only the length, to keep keys and values out of logs. */
    @Override
    public String toString() {
        return "Bytes[" + array.length + "]";
    }
}
