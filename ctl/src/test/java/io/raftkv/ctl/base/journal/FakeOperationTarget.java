package io.raftkv.ctl.base.journal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;

/**
 * The state that an operation's steps modify: a set of marks. Each change is durable immediately, like a change that
 * raftkvctl makes to a cluster. A test can simulate a kill of the process at any change.
 */
final class FakeOperationTarget {
    private final TreeSet<String> marks = new TreeSet<>();
    private final List<String> actions = new ArrayList<>();
    private final Random random;
    private int changesUntilKill = Integer.MAX_VALUE;

    FakeOperationTarget(long seed, int initialMarks) {
        this.random = new Random(seed);
        for (int i = 0; i < initialMarks; i++) {
            marks.add("old" + random.nextInt(20));
        }
    }

    /** Simulates a killed process. It is an {@link Error} so that exception handlers do not catch it. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    /**
     * Kills the process at the given change, where 1 is the next change. The kill occurs before or after the change
     * takes effect, with equal probability.
     */
    void killAtChange(int change) {
        changesUntilKill = change;
    }

    void cancelKill() {
        changesUntilKill = Integer.MAX_VALUE;
    }

    List<String> marks() {
        return List.copyOf(marks);
    }

    /** Returns the names of the steps whose execution started, in order. */
    List<String> actions() {
        return List.copyOf(actions);
    }

    boolean has(String mark) {
        return marks.contains(mark);
    }

    private void applyChange(Runnable effect) {
        changesUntilKill--;
        if (changesUntilKill == 0 && random.nextBoolean()) {
            throw new Killed();
        }
        effect.run();
        if (changesUntilKill == 0) {
            throw new Killed();
        }
    }

    void add(String mark) {
        applyChange(() -> marks.add(mark));
    }

    void remove(String mark) {
        applyChange(() -> marks.remove(mark));
    }

    /** Returns a step that adds the marks in order. The step is complete once its last mark exists. */
    Step step(String name, List<String> stepMarks) {
        return new MarkStep(name, stepMarks);
    }

    private final class MarkStep implements Step {
        private final String name;
        private final List<String> stepMarks;

        MarkStep(String name, List<String> stepMarks) {
            this.name = name;
            this.stepMarks = stepMarks;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public boolean isComplete() {
            return has(stepMarks.get(stepMarks.size() - 1));
        }

        @Override
        public void execute(ProgressListener listener) throws IOException {
            if (isComplete()) {
                throw new AssertionError(name + " was executed although it is already complete");
            }
            actions.add(name);
            for (String mark : stepMarks) {
                add(mark);
            }
        }

        @Override
        public UndoResult undo(ProgressListener listener) {
            for (int i = stepMarks.size() - 1; i >= 0; i--) {
                remove(stepMarks.get(i));
            }
            return UndoResult.UNDONE;
        }
    }
}
