package io.raftkv.ctl.feature.kv;

import io.raftkv.ctl.service.keys.KeyWrite;
import io.raftkv.disk.LocalDisk;
import io.raftkv.disk.TextFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/** A value in a private temporary directory, which also receives the editor's swap and backup files. */
record EditedFile(Path path, boolean hadFinalNewline) {
    private static final FileTime NEVER_SAVED = FileTime.fromMillis(0);

    /** The file gets the key's extension, so that the editor recognizes its format. */
    static EditedFile create(String key, byte[] value) throws IOException {
        String name = "value" + key.replaceFirst("(?s).*?(\\.\\w{1,16})?\\z", "$1");
        Path path = Files.createFile(
                Files.createTempDirectory("raftkvctl-edit-").resolve(name),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        return new EditedFile(Files.setLastModifiedTime(Files.write(path, value), NEVER_SAVED), hasFinalNewline(value));
    }

    /** Runs the editor in a shell and returns its exit status. Ctrl-C is ignored, because some editors handle it. */
    int edit(String editor) throws IOException {
        Signal interrupt = new Signal("INT");
        SignalHandler previous = Signal.handle(interrupt, signal -> {});
        try {
            String script = "trap : INT; " + editor + " \"$@\"";
            ProcessBuilder shell = new ProcessBuilder("sh", "-c", script, "editor", path.toString());
            return shell.inheritIO().start().onExit().join().exitValue();
        } finally {
            SignalHandler unused = Signal.handle(interrupt, previous);
        }
    }

    boolean wasSaved() throws IOException {
        return !Files.getLastModifiedTime(path).equals(NEVER_SAVED);
    }

    /** Returns the edited value. Most editors add a final newline, which is removed unless the value had one. */
    byte[] read() throws IOException {
        byte[] value = TextFileReader.bytes(path, KeyWrite.VALUE_BYTES_MAX);
        if (hadFinalNewline || !hasFinalNewline(value)) {
            return value;
        }
        return Arrays.copyOf(value, value.length - (value.length > 1 && value[value.length - 2] == '\r' ? 2 : 1));
    }

    private static boolean hasFinalNewline(byte[] value) {
        return value.length > 0 && value[value.length - 1] == '\n';
    }

    void delete() throws IOException {
        new LocalDisk().deleteTree(path.getParent());
    }
}
