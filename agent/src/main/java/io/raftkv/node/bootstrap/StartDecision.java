package io.raftkv.node.bootstrap;

import io.raftkv.api.StopCause;
import java.io.IOException;

/** The action that a node takes at startup. Rule numbers refer to {@code agent/docs/start-rules.md}. */
sealed interface StartDecision {

    /** Returns a one-line explanation for the log. */
    String text();

    /** Dispatches to the visitor. A new decision type compiles only once every visitor handles it. */
    <R> R accept(Visitor<R> visitor) throws StartRefusedException, IOException, InterruptedException;

    /** A visitor with one method per decision type. */
    interface Visitor<R> {
        R resume(Resume decision) throws StartRefusedException, IOException, InterruptedException;

        R bootstrap(Found decision) throws StartRefusedException, IOException, InterruptedException;

        R join(Join decision) throws StartRefusedException, IOException, InterruptedException;

        R openNewEpoch(Refound decision) throws StartRefusedException, IOException, InterruptedException;

        R refuse(Refuse decision) throws StartRefusedException, IOException, InterruptedException;
    }

    /** Resumes as an existing member and sets aside unused snapshots. */
    record Resume(String text) implements StartDecision {
        @Override
        public <R> R accept(Visitor<R> visitor) throws StartRefusedException, IOException, InterruptedException {
            return visitor.resume(this);
        }
    }

    /** Bootstraps a new epoch with this node as its only voter. */
    record Found(StartDecision.Found.InitialState basis, StartDecision.Found.WalAction log, String text)
            implements StartDecision {
        /** The source of the initial state. */
        enum InitialState {
            EMPTY,
            /** The chosen snapshot. All others are set aside. */
            SNAPSHOT
        }

        /** The treatment of existing {@code *.wal} files. */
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

    /** Joins an existing cluster. Local snapshots and WAL files are set aside. */
    record Join(String text) implements StartDecision {
        @Override
        public <R> R accept(Visitor<R> visitor) throws StartRefusedException, IOException, InterruptedException {
            return visitor.join(this);
        }
    }

    /** Opens a new epoch with all existing data, because the sole voter's address, ID or mode changed. */
    record Refound(String text) implements StartDecision {
        @Override
        public <R> R accept(Visitor<R> visitor) throws StartRefusedException, IOException, InterruptedException {
            return visitor.openNewEpoch(this);
        }
    }

    /** Refuses to start. */
    record Refuse(int rule, StopCause cause, String reason, String remedy) implements StartDecision {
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
