package io.raftkv.ctl.feature.support;

/**
 * Describes one file to collect for a support bundle.
 *
 * @param node the node ID, or {@code null} if the file concerns the whole cluster or the local machine
 * @param directory the directory in the archive with a trailing slash, or empty for the top level
 * @param name the file name
 */
record BundlePart(String node, String directory, String name, BundlePartSource source) {

    static BundlePart local(String name, BundlePartSource source) {
        return new BundlePart(null, "", name, source);
    }

    String path() {
        return directory + name;
    }
}
