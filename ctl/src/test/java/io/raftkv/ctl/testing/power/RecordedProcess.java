package io.raftkv.ctl.testing.power;

import io.raftkv.ctl.RaftkvCtl;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.base.output.CtlException;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A second JVM that runs actions and records their changes to files. Only a JVM's start can replace the default file
 * system, so one such process serves a whole test class.
 */
public final class RecordedProcess implements AutoCloseable {
    private final Process process;
    private final ObjectOutputStream requests;
    private final ObjectInputStream results;

    /** Code that runs in the recorded process. It can capture strings, but not paths. */
    public interface Action extends Serializable {
        void run() throws IOException;
    }

    private record Request(Action action, String root, int fsyncsBeforeFailure) implements Serializable {}

    /** @param failure {@code null} if the action has succeeded */
    record Result(List<DiskStep> steps, String failure) implements Serializable {}

    public RecordedProcess() throws IOException {
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Djava.nio.file.spi.DefaultFileSystemProvider=" + RecordingProvider.class.getName(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        RecordedProcess.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        requests = new ObjectOutputStream(process.getOutputStream());
        requests.flush();
        results = new ObjectInputStream(process.getInputStream());
    }

    /** Returns an action that runs {@code raftkvctl}, and fails unless the exit code is 0. */
    public static Action raftkvctl(Map<String, String> environment, List<String> arguments) {
        return () -> {
            ByteArrayOutputStream err = new ByteArrayOutputStream();
            OutputStream out = new OutputStream() {
                @Override
                public void write(int next) {
                    if (next == '\n') {
                        Recording.current.add(new DiskStep.Report());
                    }
                }
            };
            Console console = new Console(
                    InputStream.nullInputStream(),
                    new PrintStream(out, true, StandardCharsets.UTF_8),
                    new PrintStream(err, true, StandardCharsets.UTF_8),
                    false,
                    false,
                    false);
            if (RaftkvCtl.run(arguments, environment, console) != 0) {
                throw new IOException(arguments + ": " + err.toString(StandardCharsets.UTF_8));
            }
        };
    }

    Result run(Action action, Path root, int fsyncsBeforeFailure) throws IOException {
        requests.writeObject(new Request(action, root.toString(), fsyncsBeforeFailure));
        requests.flush();
        try {
            return (Result) results.readObject();
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    public static void main(String[] arguments) throws IOException, ClassNotFoundException {
        ObjectOutputStream results = new ObjectOutputStream(System.out);
        results.flush();
        ObjectInputStream requests = new ObjectInputStream(System.in);
        try {
            while (true) {
                results.writeObject(serve((Request) requests.readObject()));
                results.flush();
            }
        } catch (EOFException testHasExited) {
            System.exit(0);
        }
    }

    private static Result serve(Request request) {
        Recording.current = new Recording(request.root(), request.fsyncsBeforeFailure());
        try {
            request.action().run();
            return new Result(Recording.current.steps(), null);
        } catch (IOException | CtlException e) {
            return new Result(Recording.current.steps(), e.toString());
        }
    }
}
