package io.raftkv.ctl.testing;

import io.raftkv.it.cluster.UnresponsiveAgents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * When a test fails, saves a thread dump and the log of each unresponsive playground agent to {@code target/it},
 * because the test's temporary directory is about to be deleted.
 */
public final class UnresponsiveAgentDiagnostics
        implements TestExecutionExceptionHandler, LifecycleMethodExecutionExceptionHandler {
    private static final Path KEPT = Path.of("target/it");

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        keep(context, failure);
        throw failure;
    }

    @Override
    public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        keep(context, failure);
        throw failure;
    }

    @Override
    public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        keep(context, failure);
        throw failure;
    }

    private static void keep(ExtensionContext context, Throwable failure) {
        String test = context.getRequiredTestClass().getSimpleName();
        try {
            for (Path home : directories(context)) {
                for (Path threads : UnresponsiveAgents.dumpThreads(home)) {
                    keep(threads, test);
                }
            }
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    private static void keep(Path threads, String test) throws IOException {
        Path node = threads.getParent();
        Files.createDirectories(KEPT);
        Path kept = Files.createTempDirectory(KEPT, test + "-" + node.getFileName() + "-")
                .toAbsolutePath();
        Files.copy(node.resolve("agent.log"), kept.resolve("agent.log"));
        Path copy = Files.copy(threads, kept.resolve(threads.getFileName()));
        System.err.println("threads of an agent that did not answer a read: " + copy);
    }

    private static List<Path> directories(ExtensionContext context) {
        List<Path> directories = new ArrayList<>(
                AnnotationSupport.findAnnotatedFieldValues(context.getRequiredTestClass(), TempDir.class, Path.class));
        context.getTestInstance()
                .ifPresent(test -> directories.addAll(
                        AnnotationSupport.findAnnotatedFieldValues(test, TempDir.class, Path.class)));
        return directories;
    }
}
