package io.raftkv.ctl.support;

import java.io.IOException;

/**
 * One file of a bundle, before it is collected.
 *
 * @param node whose it is; {@code null} for what is about the whole cluster, or this machine
 * @param directory in the archive, with a slash at its end; empty for none
 * @param name of the file
 */
record Part(String node, String directory, String name, Source source) {
    interface Source {
        /** @throws io.raftkv.ctl.output.CtlException with the reason why the part, or its rest, is missing */
        void writeTo(Content content) throws IOException;
    }

    static Part own(String name, Source source) {
        return new Part(null, "", name, source);
    }

    String path() {
        return directory + name;
    }
}
