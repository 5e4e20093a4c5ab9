package io.raftkv.ctl.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;
import picocli.CommandLine.IVersionProvider;

/** Provides the version of raftkvctl, which is set by the build. */
public final class CtlVersion implements IVersionProvider {
    public static String text() {
        // Prefer the manifest, which is in the class archive. A resource lookup searches all modules and jars.
        String manifestVersion = CtlVersion.class.getPackage().getImplementationVersion();
        if (manifestVersion != null) {
            return manifestVersion;
        }
        try (InputStream in = CtlVersion.class.getResourceAsStream("/io/raftkv/ctl/version.properties")) {
            Properties properties = new Properties();
            properties.load(in);
            return properties.getProperty("version");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String[] getVersion() {
        return new String[] {"raftkvctl " + text()};
    }
}
