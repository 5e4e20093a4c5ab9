package io.raftkv.ctl.service.repository.s3;

import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.base.output.Verbosity;
import io.raftkv.ctl.service.repository.RepositoryContract;
import io.raftkv.ctl.service.repository.storage.LocalArchiveCache;
import io.raftkv.ctl.testing.S3Server;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the repository contract against a bucket on a real S3-compatible server. */
@Tag("slow")
final class S3StorageTest extends RepositoryContract {
    @TempDir
    private Path cacheDirectory;

    private S3Server server;
    private String bucket;

    @BeforeEach
    void start() throws Exception {
        server = S3Server.shared();
        bucket = server.newBucket();
    }

    static Output discardedOutput() {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        Console console = new Console(InputStream.nullInputStream(), nowhere, nowhere, false, false, false);
        return new Output(console, OutputFormat.TABLE, Verbosity.QUIET, false);
    }

    @Override
    protected S3Storage user() {
        RepositoryAddress address = new RepositoryAddress("s3://" + bucket + "/backups");
        return S3Storage.open(
                address,
                server.environment(),
                address.text(),
                new LocalArchiveCache(cacheDirectory, discardedOutput()));
    }

    @Override
    protected void leavePartialUpload(String archive) throws Exception {
        S3Storage killed = user();
        Files.writeString(killed.stage(archive), "half");
        killed.uploadStaged(archive);
        killed.put("incoming/" + archive + ".entry", new byte[0]);
    }
}
