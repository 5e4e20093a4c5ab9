package io.raftkv.ctl.base.output;

import java.io.IOException;
import java.io.UncheckedIOException;

/** Runs file operations where {@link IOException} cannot be declared, and wraps it in {@link UncheckedIOException}. */
public final class UncheckedIo {
    private UncheckedIo() {}

    public interface Query<T> {
        T get() throws IOException;
    }

    public interface Update {
        void run() throws IOException;
    }

    public static <T> T get(Query<T> query) {
        try {
            return query.get();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static void run(Update update) {
        try {
            update.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
