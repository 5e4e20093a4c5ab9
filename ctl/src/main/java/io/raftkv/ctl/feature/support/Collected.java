package io.raftkv.ctl.feature.support;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.host.HostOutputRedactor;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.util.Daemon;
import io.raftkv.util.ProblemWords;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * What a part gave by its deadline.
 *
 * @param shortened whether its oldest lines were left out, because there are too many
 * @param problem why it is missing, or ends too early
 */
record Collected(Part part, String text, boolean shortened, Optional<String> problem) {
    /** Each part has a thread of its own, so all that hang cost one deadline together. No part can fail the others. */
    static List<Collected> all(List<Part> parts, Duration time) {
        Deadline deadline = Deadline.in(time);
        List<Running> running = parts.stream().map(Running::start).toList();
        return running.stream().map(each -> each.await(deadline, time)).toList();
    }

    boolean hasFile() {
        return problem.isEmpty() || !text.isEmpty();
    }

    private record Running(Part part, Content content, Future<?> end) {
        static Running start(Part part) {
            Content content = new Content();
            FutureTask<?> task = new FutureTask<>(() -> {
                part.source().writeTo(content);
                return null;
            });
            Daemon.start("collect " + part.path(), task);
            return new Running(part, content, task);
        }

        Collected await(Deadline deadline, Duration time) {
            try {
                end.get(deadline.left().toNanos(), TimeUnit.NANOSECONDS);
                return new Collected(part, content.toString(), content.isShortened(), Optional.empty());
            } catch (ExecutionException e) {
                return failed(ProblemWords.of(e.getCause()));
            } catch (TimeoutException e) {
                end.cancel(true);
                return failed("not finished within " + HumanDuration.of(time));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CtlException(ExitCode.INTERRUPTED, "interrupted; nothing was written", null, e);
            }
        }

        private Collected failed(String why) {
            String line = why.lines().findFirst().orElse("");
            String bare = part.node() == null ? line : line.replace(part.node() + ": ", "");
            return new Collected(
                    part,
                    content.toString(),
                    content.isShortened(),
                    Optional.of(Masks.text(HostOutputRedactor.of(bare))));
        }
    }
}
