package io.raftkv.architecture;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.time.Clock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Checks the agent's package dependencies and the determinism of the state machine. */
final class ArchitectureTest {
    private static final JavaClasses AGENT =
            new ClassFileImporter().importPaths("core/target/classes", "target/classes");

    @Test
    void shouldUseOnlyAllowedPackageDependencies() {
        classes().should(PackageDependencies.useOnlyAllowedPackages()).check(AGENT);
    }

    /** Includes subpackages, which the table of allowed dependencies does not distinguish. */
    @Test
    void shouldHaveNoPackageCycles() {
        slices().matching("io.raftkv.(**)").should().beFreeOfCycles().check(AGENT);
    }

    @Test
    void shouldConfineRaftEngineToOnePackage() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.raftkv.raft.jraft..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("com.alipay..")
                .because("another engine could take its place behind RaftEngine (ADR 1)")
                .check(AGENT);
    }

    @Test
    void shouldKeepProtobufOutOfTheStoredFormats() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.raftkv.raft.jraft..", "io.raftkv.http.etcd..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("com.google.protobuf..", "io.raftkv.http.etcd.proto..")
                .check(AGENT);
    }

    @Test
    void shouldConfineRocksDbToOnePackage() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.raftkv.rocks..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.rocksdb..")
                .check(AGENT);
    }

    @Test
    void shouldConfineJettyServerToHttpPackage() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.raftkv.http..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.eclipse.jetty.server..")
                .check(AGENT);
    }

    @Test
    void shouldLeaveHttpCoreToRaftkvctl() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.hc..")
                .check(AGENT);
    }

    @Test
    void shouldApplyWithoutFilesNetworkOrThreads() {
        noClasses()
                .that()
                .resideInAnyPackage("io.raftkv.statemachine..", "io.raftkv.command..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.io..", "java.nio.file..", "java.net..", "java.util.concurrent..")
                .because("replicas must compute the same result from the same entry")
                .check(AGENT);
    }

    @Test
    void shouldApplyWithoutClockRandomnessOrUnorderedIteration() {
        noClasses()
                .that()
                .resideInAnyPackage("io.raftkv.statemachine..", "io.raftkv.command..")
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(Clock.class, Random.class, UUID.class, HashMap.class, HashSet.class)
                .because("replicas must compute the same result from the same entry")
                .check(AGENT);
    }

    @Test
    void shouldApplyWithoutReadingTheTime() {
        noClasses()
                .that()
                .resideInAnyPackage("io.raftkv.statemachine..", "io.raftkv.command..")
                .should()
                .callMethodWhere(target(name("currentTimeMillis"))
                        .or(target(name("nanoTime")))
                        .or(target(name("now")).and(target(owner(resideInAPackage("java.time.."))))))
                .because("the leader stamps the time into the entry")
                .check(AGENT);
    }
}
