package io.raftkv.ctl;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaConstructorCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.raftkv.ctl.cli.OperationKind;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** raftkvctl reads the agent's formats and speaks its protocol; the server itself stays out. */
final class ArrowsTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.raftkv.ctl");

    @Test
    void shouldReachNoLibraryOfTheServer() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "org.eclipse.jetty..",
                        "com.alipay..",
                        "org.rocksdb..",
                        "com.google.protobuf..",
                        "io.netty..",
                        "com.github.benmanes..",
                        "io.micrometer..")
                .check(CLASSES);
    }

    @Test
    void shouldReachNoPackageOfTheServer() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.raftkv.http..",
                        "io.raftkv.raft..",
                        "io.raftkv.node..",
                        "io.raftkv.rocks..",
                        "io.raftkv.store..",
                        "io.raftkv.main..",
                        "io.raftkv.metrics..",
                        "io.raftkv.auth..")
                .check(CLASSES);
    }

    @Test
    void shouldUseNoHttpClientThatRepeatsRequestsByItself() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .haveNameMatching("java\\.net\\.(HttpURLConnection|http\\..*)")
                .check(CLASSES);
    }

    @Test
    void shouldHaveNoCirclesBetweenPackages() {
        slices().matching("io.raftkv.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    /** Nobody could resume or roll back an operation of a kind that is not in the registry. */
    @Test
    void shouldKnowEveryKindOfOperation() {
        List<JavaClass> registered = CLASSES.get(CommandTree.class).getConstructorCallsFromSelf().stream()
                .map(JavaConstructorCall::getTargetOwner)
                .toList();
        List<JavaClass> kinds = CLASSES.stream()
                .filter(each -> !each.isInterface() && each.isAssignableTo(OperationKind.class))
                .toList();

        assertThat(registered).containsAll(kinds);
    }

    /**
     * Nouns may use each other; what all commands stand on knows none of them, and nothing below the kernel knows it.
     */
    @Test
    void shouldKnowNoCommandBelowTheNouns() {
        noClasses()
                .that()
                .resideInAnyPackage(below(
                        "cli",
                        "repository",
                        "s3",
                        "sftp",
                        "journal",
                        "cluster",
                        "hosts",
                        "client",
                        "context",
                        "output"))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(below(
                        "backup",
                        "restore",
                        "node",
                        "member",
                        "status",
                        "bench",
                        "kv",
                        "lock",
                        "data",
                        "setup",
                        "op",
                        "playground",
                        "upgrade",
                        "doctor",
                        "monitor",
                        "past",
                        "timeline",
                        "review",
                        "support",
                        "runbook"))
                .check(CLASSES);
        noClasses()
                .that()
                .resideInAnyPackage(
                        below("repository", "s3", "sftp", "journal", "cluster", "hosts", "client", "context", "output"))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(below("cli"))
                .check(CLASSES);
    }

    private static String[] below(String... packages) {
        return Stream.of(packages).map(name -> "io.raftkv.ctl." + name + "..").toArray(String[]::new);
    }

    @Test
    void shouldEndTheProcessInOnePlaceOnly() {
        noClasses()
                .that()
                .doNotHaveFullyQualifiedName("io.raftkv.ctl.RaftkvCtl")
                .should()
                .callMethod(System.class, "exit", int.class)
                .check(CLASSES);
    }
}
