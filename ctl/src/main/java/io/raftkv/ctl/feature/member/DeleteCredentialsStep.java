package io.raftkv.ctl.feature.member;

import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.service.credentials.HostCredentials;

/** Deletes the credentials on a retired host. The operation cannot be rolled back once this step has started. */
record DeleteCredentialsStep(HostCredentials credentials) implements Step {
    @Override
    public String name() {
        return credentials.node().id() + ": delete the JWT secret and the node's private key";
    }

    @Override
    public boolean isComplete() {
        return credentials.areDeleted();
    }

    @Override
    public void execute(ProgressListener listener) {
        credentials.delete();
    }

    @Override
    public UndoResult undo(ProgressListener listener) {
        return UndoResult.impossible("the credentials are deleted");
    }
}
