package io.raftkv.ctl.feature.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import io.raftkv.disk.Mount;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Restores a real cluster whose data directories are mount points, and kills each restore once. Needs root. */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("weekly-processes")
@Tag("seeded")
final class MountedRestoreIT {
    private static final int NODES = 2;

    @TempDir
    private Path home;

    private final List<Mount> mounts = new ArrayList<>();
    private Path archive;
    private KillableCtl program;
    private Random random;

    @BeforeEach
    void backUp() throws Exception {
        long seed = Campaign.of("restore of volumes killed", 1, 1).firstSeed();
        System.out.println("restore of volumes to be interrupted, seed " + seed);
        random = new Random(seed);
        program = new KillableCtl(home, random);
        archive = home.resolve("before.tar.gz");
        program.succeed("playground", "start", "--nodes", Integer.toString(NODES));
        for (int node = 1; node <= NODES; node++) {
            mounts.add(Mount.of(data(node)));
        }
        program.succeed("kv", "put", "backed-up", "1", "--context", "playground");
        program.succeed("backup", "create", archive.toString(), "--context", "playground");
        program.succeed("kv", "put", "later", "2", "--context", "playground");
    }

    @AfterEach
    void stopPlayground() {
        program.ctl("playground", "stop");
        mounts.forEach(Mount::close);
    }

    private Path data(int node) {
        return home.resolve(".local/state/raftkvctl/playgrounds/playground/node" + node + "/data");
    }

    private String startAndKillRestore() throws Exception {
        Process process = program.start("restore", "run", archive.toString(), "--context", "playground", "--yes");
        String id = program.awaitOperation(process);
        assertThat(program.killAfterRecords(process, id, 4 + random.nextInt(6))).isTrue();
        return id;
    }

    private List<String> keys() {
        return program.succeed("kv", "list", "-o", "name", "--context", "playground")
                .outLines();
    }

    private List<String> setAside(int node) throws Exception {
        try (Stream<Path> names = Files.list(data(node).resolve("set-aside"))) {
            return names.map(path -> path.getFileName().toString()).toList();
        }
    }

    @Test
    void shouldRestoreAndRollBackWithinMountedVolumes() throws Exception {
        program.succeed("op", "abort", startAndKillRestore(), "--yes");
        program.succeed("wait", "--for=healthy", "--context", "playground");
        assertThat(keys()).containsExactly("backed-up", "later");

        program.succeed("op", "resume", startAndKillRestore());
        program.succeed("wait", "--for=healthy", "--context", "playground");

        assertThat(keys()).containsExactly("backed-up");
        for (int node = 1; node <= NODES; node++) {
            assertThat(setAside(node))
                    .filteredOn(name -> name.startsWith("data.backup."))
                    .hasSize(1);
            assertThat(setAside(node)).noneMatch(name -> name.equals("moving") || name.contains(".restoring-"));
        }
    }
}
