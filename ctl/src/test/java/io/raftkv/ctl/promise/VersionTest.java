package io.raftkv.ctl.promise;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.ProjectVersion;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * Package managers and the {@code MIXED_VERSIONS} finding can distinguish this build from a release only by its
 * version.
 */
final class VersionTest {
    @Test
    void shouldBeAboveEveryRecordedRelease() throws IOException {
        assertThat(Promised.releases())
                .isNotEmpty()
                .allSatisfy(release -> assertThat(Version.parse(ProjectVersion.CURRENT))
                        .as("the version in pom.xml")
                        .isGreaterThan(Promised.versionOf(release)));
    }

    @Test
    void shouldHaveTheNewestChangelogEntry() {
        assertThat(Path.of("../packaging/packages/changelog"))
                .content()
                .startsWith("raftkv (" + ProjectVersion.CURRENT + ") ");
    }
}
