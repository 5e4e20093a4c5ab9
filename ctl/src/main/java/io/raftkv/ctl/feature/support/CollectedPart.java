package io.raftkv.ctl.feature.support;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.host.HostOutputRedactor;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.util.DaemonThreads;
import io.raftkv.util.ErrorMessages;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The content that was collected for a bundle part before the deadline.
 *
 * @param shortened whether the oldest lines were dropped to limit the size
 * @param problem the reason that the part is missing or incomplete
 */
record CollectedPart(BundlePart part, String text, boolean shortened, Optional<String> problem, boolean timedOut) {
    /**
     * Collects each part on its own thread under one shared deadline, so hung parts do not add up. A failed part does
     * not affect the others.
     */
    static List<CollectedPart> collectAll(List<BundlePart> parts, Duration timeout) {
        Deadline deadline = Deadline.in(timeout);
        List<CollectionTask> running = parts.stream().map(CollectionTask::start).toList();
        return running.stream().map(each -> each.await(deadline, timeout)).toList();
    }

    boolean hasFile() {
        return problem.isEmpty() || !text.isEmpty();
    }

    private record CollectionTask(BundlePart part, PartBuffer content, Future<?> end) {
        static CollectionTask start(BundlePart part) {
            PartBuffer partBuffer = new PartBuffer();
            FutureTask<?> task = new FutureTask<>(() -> {
                part.source().writeTo(partBuffer);
                return null;
            });
            DaemonThreads.start("collect " + part.path(), task);
            return new CollectionTask(part, partBuffer, task);
        }

        CollectedPart await(Deadline deadline, Duration timeout) {
            try {
                end.get(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS);
                return new CollectedPart(part, content.toString(), content.isTruncated(), Optional.empty(), false);
            } catch (ExecutionException e) {
                boolean timedOut = e.getCause() instanceof CtlException known && known.exitCode() == ExitCode.TIMEOUT;
                return failed(ErrorMessages.of(e.getCause()), timedOut);
            } catch (TimeoutException e) {
                end.cancel(true);
                return failed("not finished within " + HumanDuration.format(timeout), true);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CtlException(ExitCode.INTERRUPTED, "interrupted; nothing was written", null, e);
            }
        }

        private CollectedPart failed(String reason, boolean timedOut) {
            String line = reason.lines().findFirst().orElse("");
            String message = part.node() == null ? line : line.replace(part.node() + ": ", "");
            return new CollectedPart(
                    part,
                    content.toString(),
                    content.isTruncated(),
                    Optional.of(Redactor.redactLine(HostOutputRedactor.of(message))),
                    timedOut);
        }
    }
}
