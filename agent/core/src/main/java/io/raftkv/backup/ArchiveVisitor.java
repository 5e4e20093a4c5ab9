package io.raftkv.backup;

import java.io.IOException;

/** Hears every regular file. */
interface ArchiveVisitor {
    /** @param content the visitor may read as much of it as it wants */
    void file(TarEntry entry, ArchiveEntryContent content) throws IOException;

    /**
     * Plain {@code tar} writes a file with several names once, and then a link for each other name.
     *
     * @param target a file that came before
     * @return whether such an archive may have links
     */
    default boolean link(String path, String target) throws IOException {
        return false;
    }
}
