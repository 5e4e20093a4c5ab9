package io.raftkv.main;

import io.raftkv.api.access.TokenApi;
import io.raftkv.api.cluster.PlacementRecords;
import io.raftkv.api.node.AgentBinaryInfo;
import io.raftkv.backup.BackupManifest;
import io.raftkv.command.CommandCodec;
import io.raftkv.node.bootstrap.AgentFormats;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.wal.Wal;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;

/** The version and source revision that the build wrote into the jar. */
record BuildInfo(String version, String revision) {
    /** The Raft engine and its version. See {@code docs/adr/0001-raft-engine.md} for the rationale. */
    public static final String ENGINE = "sofajraft/1.4.1";

    /** The disk and wire format versions that are written until a feature that needs a later version is used. */
    static final Map<String, Integer> FORMATS = Map.of(
            "wal", Wal.FORMAT_VERSION,
            "snapshot", SnapshotManifest.FORMAT_VERSION_FIRST,
            "command", CommandCodec.VERSION_FIRST,
            "backup", BackupManifest.FORMAT_VERSION,
            "protocol", AgentFormats.READABLE.newest("protocol"));

    /** The oldest format versions that this binary can read. */
    static final Map<String, Integer> OLDEST_READABLE_FORMATS = Map.of(
            "wal",
            1,
            "snapshot",
            AgentFormats.READABLE.oldest("snapshot"),
            "command",
            AgentFormats.READABLE.oldest("command"),
            "backup",
            BackupManifest.FORMAT_VERSION_FIRST,
            "protocol",
            AgentFormats.READABLE.oldest("protocol"),
            TokenApi.FORMAT,
            AgentFormats.READABLE.oldest(TokenApi.FORMAT),
            PlacementRecords.FORMAT,
            AgentFormats.READABLE.oldest(PlacementRecords.FORMAT));

    private static final String RESOURCE = "build.properties";

    /** Loads this binary's build information. */
    public static BuildInfo load() {
        Properties properties = new Properties();
        try (InputStream resource = BuildInfo.class.getResourceAsStream(RESOURCE)) {
            if (resource != null) {
                properties.load(resource);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + RESOURCE + " in the program's own jar", e);
        }
        return new BuildInfo(
                properties.getProperty("version", "unknown"), properties.getProperty("revision", "unknown"));
    }

    /** Returns the output of {@code --version}. */
    public String versionLine() {
        return "raftkv-agent " + version + " revision=" + revision + " engine=" + ENGINE + " java="
                + Runtime.version().feature();
    }

    AgentBinaryInfo formats() {
        Map<String, Integer> writable = new HashMap<>(FORMATS);
        writable.put(TokenApi.FORMAT, TokenApi.FORMAT_VERSION);
        writable.put(PlacementRecords.FORMAT, PlacementRecords.FORMAT_VERSION);
        return new AgentBinaryInfo(
                version, revision, writable, OLDEST_READABLE_FORMATS, AgentFormats.atVersion(CommandCodec.VERSION));
    }
}
