package io.raftkv.ctl.testing;

import io.raftkv.disk.Mount;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A small tmpfs mount that tests can fill or make read-only. Requires root. */
public final class SmallDisk implements Closeable {
    private final Path mountPoint;
    private final Mount mount;

    private SmallDisk(Path mountPoint, int kibibytes) {
        this.mountPoint = mountPoint;
        this.mount = Mount.at(mountPoint, "-t", "tmpfs", "-o", "mode=0700,size=" + kibibytes + "k", "raftkv-test");
    }

    public static SmallDisk at(Path mountPoint, int kibibytes) throws IOException {
        Files.createDirectories(mountPoint);
        return new SmallDisk(mountPoint, kibibytes);
    }

    /** Limits the number of inodes so that only the given number of additional files and directories can be created. */
    public void limitFreeInodes(int files) {
        long used = Long.parseLong(Mount.run("stat", "-f", "-c", "%c", mountPoint.toString()))
                - Long.parseLong(Mount.run("stat", "-f", "-c", "%d", mountPoint.toString()));
        remount("nr_inodes=" + (used + files));
    }

    public void size(int kibibytes) {
        remount("size=" + kibibytes + "k");
    }

    /** Writes a filler file until no disk space is left. */
    public void fill() throws IOException {
        try (OutputStream file = Files.newOutputStream(mountPoint.resolve("filler"))) {
            byte[] page = new byte[4096];
            for (; ; ) {
                file.write(page);
            }
        } catch (IOException full) {
            if (!full.getMessage().endsWith("No space left on device")) {
                throw full;
            }
        }
    }

    public void readOnly() {
        remount("ro");
    }

    private void remount(String option) {
        Mount.run("mount", "-o", "remount," + option, mountPoint.toString());
    }

    @Override
    public void close() {
        mount.close();
    }
}
