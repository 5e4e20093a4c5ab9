package io.raftkv.ctl.testing.power;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Collects the steps that change one directory tree, and can make one fsync fail. */
final class Recording {
    static final int NO_FAILURE = -1;

    /** Shared by the whole process, because the JDK creates the file system provider. */
    static volatile Recording current;

    private final String root;
    private final List<DiskStep> steps = new ArrayList<>();
    private int fsyncsBeforeFailure;
    private int handles;

    Recording(String root, int fsyncsBeforeFailure) {
        this.root = root;
        this.fsyncsBeforeFailure = fsyncsBeforeFailure;
    }

    static boolean covers(Path path) {
        return current != null && path.toAbsolutePath().startsWith(current.root);
    }

    static String name(Path path) {
        return path.toAbsolutePath().normalize().toString();
    }

    synchronized void add(DiskStep step) {
        steps.add(step);
    }

    /** Returns the file's handle. */
    synchronized int open(Path path) {
        steps.add(new DiskStep.Open(++handles, name(path)));
        return handles;
    }

    synchronized void fsync(int handle, Path path) throws IOException {
        steps.add(new DiskStep.Fsync(handle, name(path)));
        if (fsyncsBeforeFailure-- == 0) {
            throw new IOException("Input/output error");
        }
    }

    synchronized List<DiskStep> steps() {
        return List.copyOf(steps);
    }
}
