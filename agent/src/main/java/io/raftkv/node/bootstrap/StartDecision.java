package io.raftkv.node.bootstrap;

import java.io.IOException;

/** What a start does. Rule numbers are those of {@code agent/docs/start-rules.md}. */
sealed interface StartDecision {

    /** One line of the log, for an operator who asks why. */
    String text();

    /** Calls the matching case. A new decision compiles only when all code that carries out decisions handles it. */
    <R> R accept(Visitor<R> visitor) throws StartRefusedException, IOException, InterruptedException;

    /** One branch per decision. */
    interface Visitor<R> {
        R resume(Resume decision) throws StartRefusedException, IOException, InterruptedException;

        R bootstrap(Found decision) throws StartRefusedException, IOException, InterruptedException;

        R join(Join decision) throws StartRefusedException, IOException, InterruptedException;

        R openNewEpoch(Refound decision) throws StartRefusedException, IOException, InterruptedException;

        R refuse(Refuse decision) throws StartRefusedException, IOException, InterruptedException;
    }

    /** This node is a member and continues where it stopped. Sets aside the snapshots that it does not use. */
    record Resume(String text) implements StartDecision {
        @Override
        public <R> R accept(Visitor<R> visitor) throws StartRefusedException, IOException, InterruptedException {
            return visitor.resume(this);
        }
    }

    /** Opens a new epoch as its only voter. */
    record Found(StartDecision.Found.InitialState basis, StartDecision.Found.WalAction log, String text)
            implements StartDecision {
        /** What the state starts with. */
        enum InitialState {
            EMPTY,
            /** The chosen one; the others are set aside. */
            SNAPSHOT
        }

        /** What happens to {@code *.wal}. */
        enum WalAction {
            NONE_FOUND,
            REPLAYED,
            SET_ASIDE
        }

        @Override
        public <R> R accept(Visitor<R> visitor) throws StartRefusedException, IOException, InterruptedException {
            return visitor.bootstrap(this);
        }
    }

    /** Asks to become a member of a cluster that exists. Local snapshots and log are set aside. */
    record Join(String text) implements StartDecision {
        @Override
        public <R> R accept(Visitor<R> visitor) throws StartRefusedException, IOException, InterruptedException {
            return visitor.join(this);
        }
    }

    /** A lone voter whose address, name or mode changed opens a new epoch with all its data. */
    record Refound(String text) implements StartDecision {
        @Override
        public <R> R accept(Visitor<R> visitor) throws StartRefusedException, IOException, InterruptedException {
            return visitor.openNewEpoch(this);
        }
    }

    /** Does not start. */
    record Refuse(int rule, String reason, String remedy) implements StartDecision {
        @Override
        public String text() {
            return reason + ". Remedy: " + remedy;
        }

        @Override
        public <R> R accept(Visitor<R> visitor) throws StartRefusedException, IOException, InterruptedException {
            return visitor.refuse(this);
        }
    }
}
