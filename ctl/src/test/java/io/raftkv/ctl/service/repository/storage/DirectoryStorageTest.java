package io.raftkv.ctl.service.repository.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.output.RemoteStorageException;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryContract;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the repository contract on a local directory, and tests file ownership and permissions. */
final class DirectoryStorageTest extends RepositoryContract {
    @TempDir
    private Path directory;

    @Override
    protected RepositoryStorage user() {
        return new DirectoryStorage(new LocalDisk(), directory.resolve("repo"));
    }

    /** Simulates a timer that runs as root and backs up into a repository that an operator owns. */
    @Test
    void shouldAssignFilesToRepositoryOwner() throws Exception {
        boolean root = System.getProperty("user.name").equals("root");
        Repository repository = init();
        backUp(repository, BEGUN);
        if (root) {
            Files.setAttribute(directory.resolve("repo"), "unix:uid", 12345);
        }

        backUp(repository, BEGUN.plusSeconds(60));
        try (RepositoryLock lock = sharedLock(repository)) {
            repository.cleanUpAbandoned(lock);
        }

        try (Stream<Path> files = Files.walk(directory.resolve("repo"))) {
            assertThat(files)
                    .allSatisfy(file -> assertThat(Files.getAttribute(file, "unix:uid"))
                            .as(file.toString())
                            .isEqualTo(Files.getAttribute(directory.resolve("repo"), "unix:uid")));
        }
    }

    @Test
    void shouldGrantGroupAccessOnlyAfterTheRepositoryWasShared() throws Exception {
        init();
        Path root = directory.resolve("repo");
        List<String> warnings = new ArrayList<>();
        DirectoryStorage storage = DirectoryStorage.of(root, warnings::add);
        Files.setAttribute(root, "unix:mode", 02770);
        publish(storage, "private.tar.gz");

        // The setgid bit alone does not share a repository: its marker file must also be group-writable.
        Files.setAttribute(root.resolve(RepositoryStorage.MARKER), "unix:mode", 0660);
        publish(storage, "shared.tar.gz");
        storage.put("new/entry.json", new byte[1]);

        assertThat(List.of("private.tar.gz", "shared.tar.gz", "new", "new/entry.json"))
                .extracting(name -> PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve(name))))
                .containsExactly("rw-------", "rw-rw----", "rwxrwx---", "rw-rw----");
        assertThat(warnings).isEmpty();
    }

    @Override
    protected void leavePartialUpload(String archive) throws IOException {
        Files.writeString(user().stage(archive), "half");
        Path partial = user().stage("." + archive + ".unverified.partial");
        Files.writeString(partial, "half");
    }

    /** Simulates a network share that forces this mode on all files, and optionally rejects {@code chmod}. */
    private DirectoryStorage share(String mode, boolean rejectsChmod, List<String> warnings) {
        return new DirectoryStorage(
                new LocalDisk(),
                directory.resolve("repo"),
                (path, wanted) -> {
                    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
                    if (rejectsChmod) {
                        throw new FileSystemException(path.toString(), null, "Operation not supported");
                    }
                },
                warnings::add);
    }

    private static void publish(DirectoryStorage share, String archive) throws IOException {
        share.put("small.json", new byte[1]);
        Files.writeString(share.stage(archive), "values");
        share.publish(archive);
    }

    @Test
    void shouldWorkOnPrivateShareWithoutFileModes() throws IOException {
        List<String> warnings = new ArrayList<>();

        publish(share("rwx------", true, warnings), "a.tar.gz");

        assertThat(warnings).isEmpty();
    }

    @Test
    void shouldFailOrWarnWhenBackupIsReadableByOthers() throws IOException {
        List<String> warnings = new ArrayList<>();

        assertThatThrownBy(() -> publish(share("rwxr-xr-x", true, warnings), "refused.tar.gz"))
                .isInstanceOfSatisfying(
                        RemoteStorageException.class,
                        refusal -> assertThat(refusal.remedy().orElseThrow()).contains("file_mode=0600", "--encrypt"));
        publish(share("rwxr-xr-x", true, warnings), "secret.tar.gz.enc");
        publish(share("rwxr-xr-x", false, warnings), "pretended.tar.gz");

        assertThat(directory.resolve("repo/refused.tar.gz")).doesNotExist();
        assertThat(warnings).singleElement().asString().contains("pretended.tar.gz can be read by other users");
    }
}
