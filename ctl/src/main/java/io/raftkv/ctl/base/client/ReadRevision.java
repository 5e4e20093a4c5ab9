package io.raftkv.ctl.base.client;

/** Selects the revision at which keys are listed. */
public sealed interface ReadRevision {
    ReadRevision LATEST = new Latest();

    /** Returns the text to append to the query of {@code GET /keys}. */
    String parameter();

    /** Each page is read at the latest revision. Only this choice works without the revision history. */
    record Latest() implements ReadRevision {
        @Override
        public String parameter() {
            return "";
        }
    }

    /** All pages are read at the first page's revision. */
    record FirstPage() implements ReadRevision {
        @Override
        public String parameter() {
            return "&pin_revision=true";
        }
    }

    /** All pages are read at a given revision. */
    record Exact(long revision) implements ReadRevision {
        @Override
        public String parameter() {
            return "&revision=" + revision;
        }
    }
}
