package io.grape.benchmarks.gates;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitCallTarget;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class ArchitectureTest {
    private static final Repository REPOSITORY = Repository.find();
    private static final String GENERATED_PACKAGE = "io.grape.codecs.sbe";

    /** The consensus core must be deterministic, so that the simulator controls time, I/O and randomness. */
    private static final ArchRule PURE_CORE = ArchRuleDefinition.noClasses()
            .that()
            .resideInAPackage("io.grape.raft.core..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.aeron..",
                    "com.lmax..",
                    "java.io..",
                    "java.net..",
                    "java.nio.file..",
                    "java.nio.channels..",
                    "java.time..",
                    "java.util.concurrent..",
                    "java.util.random..",
                    "io.grape.raft.journal..",
                    "io.grape.raft.pipeline..")
            .orShould()
            .dependOnClassesThat()
            .haveFullyQualifiedName("java.util.Random")
            .orShould()
            .dependOnClassesThat()
            .haveFullyQualifiedName("java.lang.Thread")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .allowEmptyShould(true);

    /**
     * The simulator runs what {@code NodeAssembly} creates. The code that only real nodes run therefore must not obtain,
     * implement or pass on a proposer, or write to a log directly.
     */
    private static final ArchRule PROPOSERS_ARE_ASSEMBLED = ArchRuleDefinition.noClasses()
            .that()
            .resideInAnyPackage("io.grape.node..", "io.grape.gateway..", "io.grape.cli..")
            .and()
            .resideOutsideOfPackage("io.grape.node.assembly")
            .should()
            .callCodeUnitWhere(DescribedPredicate.describe("can propose log entries", ArchitectureTest::canPropose));

    private static final ArchRule NO_PACKAGE_CYCLES =
            slices().assignedFrom(new PackageSlices()).should().beFreeOfCycles().allowEmptyShould(true);

    private static JavaClasses classes;

    @TempDir
    Path directory;

    @BeforeAll
    static void importAllClasses() {
        List<Path> directories = REPOSITORY.modules().stream()
                .map(module -> REPOSITORY.classesDirectory(module, "main"))
                .toList();
        classes = new ClassFileImporter().importPaths(directories);
    }

    @Test
    void everyModuleHasDependencyRules() {
        assertThat(ModuleDependencies.ALLOWED.keySet()).containsAll(REPOSITORY.modules());
    }

    @Test
    void classesBelongToTheirModulePackages() {
        for (String module : REPOSITORY.modules()) {
            Path classesDirectory = REPOSITORY.classesDirectory(module, "main");
            assertThat(new ClassFileImporter().importPaths(classesDirectory))
                    .as("packages of module %s", module)
                    // Chronicle generates classes into its own package at build time.
                    .filteredOn(type -> !type.getPackageName().startsWith("net.openhft.chronicle"))
                    .extracting(type -> ModuleDependencies.moduleOf(type.getPackageName()))
                    .allMatch(module::equals);
        }
    }

    @Test
    void modulesUseOnlyAllowedDependencies() {
        assertThat(classes.size()).isGreaterThan(50);
        assertThat(ModuleDependencies.violations(classes)).isEmpty();
    }

    @Test
    void packagesHaveNoCycles() {
        NO_PACKAGE_CYCLES.check(classes);
    }

    @Test
    void librariesLeaveTheConsoleAndTheProcessToTheirCaller() {
        ArchRuleDefinition.noClasses()
                .that()
                .resideInAnyPackage("io.grape.mapping..", "io.grape.ingest..", "io.grape.backup..")
                .should()
                .accessField(System.class, "out")
                .orShould()
                .accessField(System.class, "err")
                .orShould()
                .accessField(System.class, "in")
                .orShould()
                .callMethod(System.class, "exit", int.class)
                .check(classes);
    }

    @Test
    void consensusCoreIsPure() {
        PURE_CORE.check(classes);
    }

    @Test
    void onlyTheAssemblyCreatesAgentsThatPropose() {
        PROPOSERS_ARE_ASSEMBLED.check(classes);
    }

    @Test
    void simulatorRunsEveryAgentOfTheAssembly() {
        Set<String> simulated = classes.get("io.grape.simulation.node.NodeProcess").getMethodCallsFromSelf().stream()
                .map(call -> call.getTarget().getFullName())
                .collect(Collectors.toSet());
        List<String> accessors = classes.get("io.grape.node.assembly.NodeAssembly$Agents").getMethods().stream()
                .filter(method -> method.getReturnType().getAllInvolvedRawTypes().stream()
                        .anyMatch(type -> type.isAssignableTo(Agent.class)))
                .map(JavaMethod::getFullName)
                .toList();

        assertThat(accessors).isNotEmpty().isSubsetOf(simulated);
    }

    @Test
    void detectsProposerOutsideTheAssembly() {
        JavaClasses bad = compile(
                "package io.grape.cluster; public interface Proposer { void offer(); }",
                "package io.grape.cluster; public class Reaper { public Reaper(Proposer proposer) {} }",
                "package io.grape.node; public class Builder { Object reaper = new io.grape.cluster.Reaper(() -> {}); }");
        assertThatThrownBy(() -> PROPOSERS_ARE_ASSEMBLED.check(bad)).hasMessageContaining("Reaper");
    }

    @Test
    void detectsForbiddenModuleDependency() {
        JavaClasses bad = compile(
                "package io.grape.shards; public class Table {}",
                "package io.grape.codecs; public class Bad { io.grape.shards.Table[] tables; }",
                "package io.grape.client; public class Good { io.grape.shards.Table table; }");
        assertThat(ModuleDependencies.violations(bad))
                .isNotEmpty()
                .allMatch(violation -> violation.startsWith("codecs must not depend on shards"));
    }

    @Test
    void detectsUpwardDependencyBetweenNestedModules() {
        JavaClasses bad = compile(
                "package io.grape.node; public class Config { io.grape.store.Rows rows; }",
                "package io.grape.store; public class Rows { io.grape.node.Config config; }");
        assertThat(ModuleDependencies.violations(bad))
                .isNotEmpty()
                .allMatch(violation -> violation.startsWith("node/store must not depend on node/runtime"));
    }

    @Test
    void detectsPackageCycle() {
        JavaClasses bad = compile(
                "package io.grape.shards; public class Top { io.grape.shards.ring.Ring ring; }",
                "package io.grape.shards.ring; public class Ring { io.grape.shards.Top top; }");
        assertThatThrownBy(() -> NO_PACKAGE_CYCLES.check(bad)).hasMessageContaining("Cycle detected");
        JavaClasses good = compile(
                "package io.grape.shards; public class Top { io.grape.shards.ring.Ring ring; }",
                "package io.grape.shards.ring; public class Ring {}");
        assertThatCode(() -> NO_PACKAGE_CYCLES.check(good)).doesNotThrowAnyException();
    }

    @Test
    void detectsImpureConsensusCore() {
        assertImpure("java.util.Random random;");
        assertImpure("long now() { return System.nanoTime(); }");
        assertImpure("java.nio.channels.FileChannel file;");
        assertImpure("void run() { Thread.yield(); }");
    }

    private static boolean canPropose(JavaCall<?> call) {
        CodeUnitCallTarget target = call.getTarget();
        boolean passesProposer = Stream.concat(
                        Stream.of(target.getOwner(), target.getRawReturnType()), target.getRawParameterTypes().stream())
                .anyMatch(type -> type.getName().equals("io.grape.cluster.Proposer"));
        boolean passesRing = target.getRawParameterTypes().stream()
                .anyMatch(type -> type.getName().matches("io\\.grape\\.raft\\.pipeline\\.Inbound(Ring|Router)"));
        return passesProposer
                || passesRing
                || Set.of("offerProposal", "propose").contains(target.getName());
    }

    private void assertImpure(String member) {
        JavaClasses bad = compile("package io.grape.raft.core; public class Bad { " + member + " }");
        assertThatThrownBy(() -> PURE_CORE.check(bad)).isInstanceOf(AssertionError.class);
    }

    private JavaClasses compile(String... sources) {
        FixtureCompiler.compile(directory, sources);
        return new ClassFileImporter().importPath(directory);
    }

    /** Assigns each package to its own slice, excluding generated code. */
    private static final class PackageSlices implements SliceAssignment {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            String name = type.getPackageName();
            boolean isProjectPackage =
                    !ModuleDependencies.moduleOf(name).isEmpty() && !name.startsWith(GENERATED_PACKAGE);
            return isProjectPackage ? SliceIdentifier.of(name) : SliceIdentifier.ignore();
        }

        @Override
        public String getDescription() {
            return "packages of Grape";
        }
    }
}
