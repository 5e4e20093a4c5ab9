package io.raftkv.ctl;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaConstructorCall;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.raftkv.ctl.base.cluster.NodeStarter;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.journal.OperationKind;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the layers that {@code agent/docs/architecture.md} describes. */
final class ArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.raftkv.ctl");

    @Test
    void shouldDependOnlyOnLowerLayers() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("main")
                .definedBy("io.raftkv.ctl")
                .layer("feature")
                .definedBy("io.raftkv.ctl.feature..")
                .layer("cli")
                .definedBy("io.raftkv.ctl.cli..")
                .layer("service")
                .definedBy("io.raftkv.ctl.service..")
                .layer("base")
                .definedBy("io.raftkv.ctl.base..")
                .whereLayer("main")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("feature")
                .mayOnlyBeAccessedByLayers("main")
                .whereLayer("cli")
                .mayOnlyBeAccessedByLayers("main", "feature")
                .whereLayer("service")
                .mayOnlyBeAccessedByLayers("main", "feature", "cli")
                .ensureAllClassesAreContainedInArchitecture()
                .check(CLASSES);
    }

    @Test
    void shouldKeepFeaturesIndependent() {
        slices().matching("io.raftkv.ctl.feature.(*)..")
                .should()
                .notDependOnEachOther()
                .check(CLASSES);
    }

    @Test
    void shouldKeepPicocliOutOfServicesAndBase() {
        noClasses()
                .that()
                .resideInAnyPackage("io.raftkv.ctl.service..", "io.raftkv.ctl.base..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("picocli..")
                .check(CLASSES);
    }

    @Test
    void shouldUseOnlyTheAgentsCoreModule() {
        JavaClasses core = new ClassFileImporter().importPath("../agent/core/target/classes");

        assertThat(CLASSES.stream()
                        .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                        .map(dependency -> dependency
                                .getTargetClass()
                                .getBaseComponentType()
                                .getName())
                        .filter(name -> name.startsWith("io.raftkv.") && !name.startsWith("io.raftkv.ctl."))
                        .distinct())
                .isNotEmpty()
                .allMatch(core::contain);
    }

    @Test
    void shouldNotUseHttpClientsThatRetryAutomatically() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .haveNameMatching("java\\.net\\.(HttpURLConnection|http\\..*)")
                .check(CLASSES);
    }

    /**
     * Other code writes with {@code OutputFile} or a {@code Disk}, whose fsyncs {@link PowerFailureTest} checks. The
     * listed classes write only scratch files, or are covered by that test.
     */
    @Test
    void shouldNotWriteKeysKitsJournalsOrContextsWithoutAnFsync() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "..base.context",
                        "..base.journal",
                        "..service.credentials",
                        "..service.kit",
                        "..service.repository",
                        "..service.repository.catalog",
                        "..service.repository.monitoring",
                        "..service.repository.storage",
                        "..feature.access",
                        "..feature.backup..",
                        "..feature.kit",
                        "..feature.tls")
                .and()
                .haveNameNotMatching(
                        ".*\\.(CertificateAuthority|LocalCaRotator|DirectoryStorage|LocalArchiveCache|ScratchDirectory|BackupCopyCommand|OperationStore\\$OperationLock)")
                .should()
                .accessTargetWhere(
                        DescribedPredicate.describe(
                                "writes a file",
                                access -> access.getTarget()
                                        .getFullName()
                                        .matches(
                                                "java\\.nio\\.file\\.Files\\.(write|move|copy|createFile|createLink|newOutputStream|newBufferedWriter).*"
                                                        + "|java\\.nio\\.channels\\.FileChannel\\.open.*|java\\.io\\.(FileOutputStream|FileWriter)\\..*")))
                .check(CLASSES);
    }

    @Test
    void shouldHaveNoPackageCycles() {
        slices().matching("io.raftkv.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    /** An operation cannot be resumed or rolled back unless {@link CommandTree} registers its kind. */
    @Test
    void shouldRegisterEveryOperationKind() {
        List<JavaClass> registered = CLASSES.get(CommandTree.class).getConstructorCallsFromSelf().stream()
                .map(JavaConstructorCall::getTargetOwner)
                .toList();
        List<JavaClass> kinds = CLASSES.stream()
                .filter(each -> !each.getModifiers().contains(JavaModifier.ABSTRACT)
                        && each.isAssignableTo(OperationKind.class))
                .toList();

        assertThat(registered).containsAll(kinds);
    }

    @Test
    void shouldCallSystemExitOnlyFromMainClass() {
        noClasses()
                .that()
                .doNotHaveFullyQualifiedName("io.raftkv.ctl.RaftkvCtl")
                .should()
                .callMethod(System.class, "exit", int.class)
                .check(CLASSES);
    }

    @Test
    void shouldStartNodesOnlyInNodeStarter() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(NodeStarter.class)
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "starts a service",
                        access -> access.getName().equals("start")
                                && access.getTargetOwner().isAssignableTo(HostService.class)))
                .check(CLASSES);
    }
}
