package io.raftkv.ctl.feature.support;

/**
 * One file of a bundle, before it is collected.
 *
 * @param node whose it is; {@code null} for what is about the whole cluster, or this machine
 * @param directory in the archive, with a slash at its end; empty for none
 * @param name of the file
 */
record BundlePart(String node, String directory, String name, BundlePartSource source) {

    static BundlePart local(String name, BundlePartSource source) {
        return new BundlePart(null, "", name, source);
    }

    String path() {
        return directory + name;
    }
}
