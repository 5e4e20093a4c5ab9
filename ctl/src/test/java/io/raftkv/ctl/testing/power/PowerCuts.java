package io.raftkv.ctl.testing.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.power.RecordedProcess.Action;
import io.raftkv.ctl.testing.power.RecordedProcess.Result;
import io.raftkv.disk.DiskFile;
import io.raftkv.disk.LocalDisk;
import io.raftkv.disk.SimulatedDisk;
import io.raftkv.disk.SimulatedDisk.Survival;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs an action once, and checks the states in which a power failure could have left one directory tree. */
public final class PowerCuts {
    /** Temporary files, locks and the audit log, which no command reports as written. */
    private static final Pattern UNREPORTED =
            Pattern.compile("\\.(new|tmp|lock|partial)$|(^|/)(incoming|locks|audit|ca/\\.[^/]+)/");

    private static final int RANDOM_CRASHES_PER_STEP = 6;

    private final RecordedProcess process;
    private final Path root;
    private final Action action;
    private final DiskImage before;
    private final DiskImage after;
    private final List<DiskStep> steps;

    /** Checks the real directory tree, which is in a state that a power failure has left. */
    public interface Check {
        void run() throws IOException;
    }

    /** Runs the action, which must succeed, and checks that everything is durable at each report and at the end. */
    public PowerCuts(RecordedProcess process, Path root, Action action) throws IOException {
        this.process = process;
        this.root = root;
        this.action = action;
        this.before = DiskImage.read(new LocalDisk(), root);
        Result result = process.run(action, root, Recording.NO_FAILURE);
        assertThat(result.failure()).isNull();
        this.after = DiskImage.read(new LocalDisk(), root);
        this.steps = result.steps();
        assertThat(differences(
                        after.files(), crash(steps, Survival.EVERYTHING, 0).files()))
                .as("files that were written without a recording")
                .isEmpty();
        for (int i = 0; i < steps.size(); i++) {
            if (steps.get(i) instanceof DiskStep.Report) {
                requireDurable(steps.subList(0, i), Recording.NO_FAILURE);
            }
        }
        requireDurable(steps, Recording.NO_FAILURE);
    }

    /** Returns the files that a power failure at the end cannot lose, including temporary files. */
    public Map<Path, String> durableFiles() throws IOException {
        return crash(steps, Survival.NOTHING, 0).files();
    }

    /**
     * Cuts the power at every step. Each file must then be in its old or its new state, and the check must pass.
     * Afterward, the directory tree is as the action left it.
     *
     * @param changedInStages parts of the names of files that have intermediate states, which only the check judges
     */
    public PowerCuts atEveryStep(Check check, String... changedInStages) throws IOException {
        Set<Map<Path, String>> checked = new HashSet<>();
        for (int count = 0; count <= steps.size(); count++) {
            List<DiskStep> done = steps.subList(0, count);
            for (int seed = 0; seed < RANDOM_CRASHES_PER_STEP + 2; seed++) {
                Survival survival = seed == 0 ? Survival.NOTHING : seed == 1 ? Survival.EVERYTHING : Survival.RANDOM;
                DiskImage image = crash(done, survival, Objects.hash(count, seed) * 0x9E3779B97F4A7C15L);
                if (checked.add(reported(image))) {
                    verify(
                            image,
                            check,
                            changedInStages,
                            "power cut after " + fsyncs(done) + ", step " + count + ", " + survival);
                }
            }
        }
        after.restore();
        return this;
    }

    private void verify(DiskImage image, Check check, String[] changedInStages, String cut) {
        try {
            assertThat(differences(reported(image), reported(before)))
                    .as("files that are in neither their old nor their new state")
                    .filteredOn(file -> Stream.of(changedInStages).noneMatch(file.toString()::contains))
                    .filteredOn(differences(reported(image), reported(after))::contains)
                    .isEmpty();
            // The holder of a repository lock would be dead, and its lock would expire.
            image.files().keySet().removeIf(file -> file.getParent().endsWith("locks"));
            image.restore();
            check.run();
        } catch (IOException | RuntimeException | AssertionError e) {
            throw new AssertionError(cut + ": " + e.getMessage(), e);
        }
    }

    /**
     * Repeats the action with each fsync failing in turn. The action must fail, unless its result is durable anyway.
     *
     * @param optionalFiles the names of files without which the action may succeed
     */
    public void withEachFsyncFailing(String... optionalFiles) throws IOException {
        for (int successes = 0; successes < fsyncs(steps).size(); successes++) {
            before.restore();
            Result result = process.run(action, root, successes);
            if (result.failure() == null) {
                requireDurable(result.steps(), successes, optionalFiles);
            }
        }
        after.restore();
    }

    private void requireDurable(List<DiskStep> done, int fsyncsBeforeFailure, String... optionalFiles)
            throws IOException {
        SimulatedDisk disk = replay(done, 0, fsyncsBeforeFailure);
        Map<Path, String> visible = reported(DiskImage.read(disk, root));
        disk.crash(Survival.NOTHING);
        assertThat(differences(visible, reported(DiskImage.read(disk, root))))
                .as("lost changes; failed fsync: %d; fsyncs: %s", fsyncsBeforeFailure, fsyncs(done))
                .filteredOn(file -> Stream.of(optionalFiles).noneMatch(file::endsWith))
                .isEmpty();
    }

    private List<String> fsyncs(List<DiskStep> done) {
        return done.stream()
                .filter(DiskStep.Fsync.class::isInstance)
                .map(step -> "fsync " + root.relativize(Path.of(((DiskStep.Fsync) step).path())))
                .toList();
    }

    private Map<Path, String> reported(DiskImage image) {
        Map<Path, String> files = new TreeMap<>(image.files());
        files.keySet().removeIf(this::isUnreported);
        return files;
    }

    private boolean isUnreported(Path file) {
        return UNREPORTED.matcher(root.relativize(file).toString()).find();
    }

    private static List<Path> differences(Map<Path, String> one, Map<Path, String> other) {
        return Stream.concat(one.keySet().stream(), other.keySet().stream())
                .distinct()
                .filter(file -> !Objects.equals(one.get(file), other.get(file)))
                .toList();
    }

    private DiskImage crash(List<DiskStep> done, Survival survival, long seed) throws IOException {
        SimulatedDisk disk = replay(done, seed, Recording.NO_FAILURE);
        disk.crash(survival);
        return DiskImage.read(disk, root);
    }

    private SimulatedDisk replay(List<DiskStep> done, long seed, int fsyncsBeforeFailure) throws IOException {
        SimulatedDisk disk = before.toSimulatedDisk(seed);
        disk.failFsyncAfter(fsyncsBeforeFailure);
        Map<Integer, DiskFile> files = new HashMap<>();
        for (DiskStep step : done) {
            try {
                apply(step, disk, files);
            } catch (SimulatedDisk.FsyncFailed asRecorded) {
                continue;
            }
        }
        return disk;
    }

    /** A file that leaves a staging directory is durable only after an fsync of its new directory. */
    private void rename(SimulatedDisk disk, Path from, Path to) throws IOException {
        if (isUnreported(from) && !from.getParent().equals(to.getParent())) {
            disk.link(from, to);
            disk.delete(from);
        } else {
            disk.rename(from, to);
        }
    }

    private void apply(DiskStep step, SimulatedDisk disk, Map<Integer, DiskFile> files) throws IOException {
        if (step instanceof DiskStep.Open open && !disk.isDirectory(Path.of(open.path()))) {
            Path path = Path.of(open.path());
            files.put(open.handle(), disk.exists(path) ? disk.openForWriting(path) : disk.create(path));
        } else if (step instanceof DiskStep.Write write) {
            files.get(write.handle()).write(ByteBuffer.wrap(write.bytes()), write.position());
        } else if (step instanceof DiskStep.Truncate truncate) {
            files.get(truncate.handle()).truncate(truncate.sizeBytes());
        } else if (step instanceof DiskStep.Fsync fsync && files.containsKey(fsync.handle())) {
            files.get(fsync.handle()).sync();
        } else if (step instanceof DiskStep.Fsync fsync) {
            disk.syncDirectory(Path.of(fsync.path()));
        } else if (step instanceof DiskStep.CreateDirectory create) {
            disk.createDirectoryWithoutSync(Path.of(create.path()));
        } else if (step instanceof DiskStep.Rename rename) {
            rename(disk, Path.of(rename.from()), Path.of(rename.to()));
        } else if (step instanceof DiskStep.Link link) {
            disk.link(Path.of(link.existing()), Path.of(link.link()));
        } else if (step instanceof DiskStep.Delete delete) {
            disk.delete(Path.of(delete.path()));
        }
    }
}
