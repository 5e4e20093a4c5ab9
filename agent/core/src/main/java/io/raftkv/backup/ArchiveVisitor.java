package io.raftkv.backup;

import java.io.IOException;

/** Visits each regular file in an archive. */
interface ArchiveVisitor {
    /**
     * Visits a file.
     *
     * @param content the file's content, which the visitor need not read completely
     */
    void file(TarEntry entry, ArchiveEntryContent content) throws IOException;

    /**
     * Visits a hard link. Plain {@code tar} stores a hard-linked file once, followed by a link for each additional
     * name.
     *
     * @param target an earlier file in the archive
     * @return whether links are allowed in this archive
     */
    default boolean link(String path, String target) throws IOException {
        return false;
    }
}
