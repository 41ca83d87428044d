package io.grape.benchmarks.gates;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.domain.JavaConstructor;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaMethodReference;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.grape.model.Checks;
import io.grape.model.Payloads;
import io.grape.model.key.KeyedId;
import io.grape.model.log.LogDecoder;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.SchemaChange;
import io.grape.model.update.Update;
import io.grape.store.catalog.CatalogEditor;
import io.grape.store.state.EntryTask;
import io.grape.store.state.StateMachine;
import io.grape.store.state.WriteHandler;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keeps the rules for new values away from the code that reads and applies committed entries; see docs/design/architecture.md#deterministic-apply. */
@Tag("extended")
class CommittedMeaningTest {
    private static final String MODEL = "io.grape.model";

    /** The methods with which a decoder rejects input that it cannot represent. Never add a limit or a rule here. */
    private static final Set<String> STRUCTURAL_CHECKS = Set.of(
            "BodyReader.expected",
            "Input.expected",
            "Input.count",
            "Input.refuse",
            "Parsers.parse",
            "Parsers.requireEnd",
            "Payloads.parse",
            "PayloadPath.parse",
            "ShardKey.fromBytes",
            // Only the leader passes a heap limit.
            "BatchHeap.add",
            "BatchHeap.addJson");

    private static JavaClasses classes;

    @TempDir
    Path directory;

    @BeforeAll
    static void importAllClasses() {
        Repository repository = Repository.find();
        classes = new ClassFileImporter()
                .importPaths(
                        Stream.of("model", "node/engine", "node/store", "node/durability", "node/reads", "node/cluster")
                                .map(module -> repository.classesDirectory(module, "main"))
                                .toList());
    }

    @Test
    void constructorsOfLoggedValuesCannotRejectThem() {
        List<JavaConstructor> constructors = constructorsWithin(Stream.of(
                        Update.class,
                        SchemaChange.class,
                        AliasAction.class,
                        CollectionDefinition.class,
                        CollectionSchema.class,
                        KeyedId.class)
                .map(classes::get)
                .toList());

        assertThat(constructors)
                .extracting(constructor -> constructor.getOwner().getSimpleName())
                .contains("MatchPrefix", "GeoPoint", "TextAnalysis", "Sparse", "Each", "VectorSpec", "Numeric");
        assertThat(CallGraph.chains(constructors, CommittedMeaningTest::createsException, _ -> false))
                .isEmpty();
    }

    @Test
    void decodersRejectOnlyABrokenStructure() {
        List<JavaMethod> decoders =
                new ArrayList<>(classes.get(LogDecoder.class).getMethods());
        decoders.add(classes.get(KeyedId.class).getMethod("fromBytes", byte[].class, int.class, int.class));
        Predicate<JavaCodeUnitAccess<?>> isStructural =
                access -> STRUCTURAL_CHECKS.contains(CallGraph.nameOf(access.getOrigin()))
                        && (createsException(access)
                                || access.getTargetOwner().isEquivalentTo(Checks.class)
                                || access.getName().equals("notAnObject"));

        assertThat(CallGraph.chains(
                        decoders,
                        CommittedMeaningTest::createsException,
                        isStructural.or(CommittedMeaningTest::isOnlyForRequests)))
                .isEmpty();
    }

    @Test
    void applyRunsNoRules() {
        List<JavaMethod> applying = classes.stream()
                .filter(type -> type.isAssignableTo(StateMachine.class)
                        || type.isAssignableTo(EntryTask.class)
                        || type.isAssignableTo(CatalogEditor.class)
                        || type.isAssignableTo(WriteHandler.class)
                        || type.getPackageName().equals("io.grape.engine.update"))
                .flatMap(type -> type.getMethods().stream())
                .filter(method -> !method.getOwner().isAssignableTo(WriteHandler.class)
                        || method.getName().equals("apply"))
                .toList();

        assertThat(applying).extracting(CallGraph::nameOf).contains("UpdateHandler.apply", "CatalogEditor.alter");
        assertThat(CallGraph.chains(applying, CommittedMeaningTest::isRule, CommittedMeaningTest::isOnlyForRequests))
                .isEmpty();
    }

    @Test
    void detectsAnIndirectCheckInTheConstructorOfANestedValue() {
        FixtureCompiler.compile(
                directory,
                "package io.grape.model; public class Limit { static void check(String text) { throw ModelException.invalid(text); } }",
                "package io.grape.model; public class ModelException extends RuntimeException {"
                        + " static ModelException invalid(String text) { return null; } }",
                "package io.grape.model; public record Prefixes(java.util.List<String> texts) {"
                        + " public Prefixes { texts.forEach(Limit::check); } }",
                "package io.grape.model; public record Removal(java.util.List<Prefixes> all) {}");
        JavaClass root = new ClassFileImporter().importPath(directory).get(MODEL + ".Removal");

        assertThat(CallGraph.chains(
                        constructorsWithin(List.of(root)), CommittedMeaningTest::createsException, _ -> false))
                .containsExactly("Prefixes.<init> > Limit.check > ModelException.invalid");
    }

    /** Returns the constructors of the types, of their subtypes, and of the model's types in their fields, recursively. */
    private static List<JavaConstructor> constructorsWithin(List<JavaClass> roots) {
        Set<JavaClass> found = new HashSet<>();
        Deque<JavaClass> pending = new ArrayDeque<>(roots);
        while (!pending.isEmpty()) {
            JavaClass type = pending.remove();
            if (type.getPackageName().startsWith(MODEL) && found.add(type)) {
                pending.addAll(type.getAllSubclasses());
                type.getFields().forEach(field -> pending.addAll(field.getType().getAllInvolvedRawTypes()));
            }
        }
        return found.stream().flatMap(type -> type.getConstructors().stream()).toList();
    }

    private static boolean createsException(JavaCodeUnitAccess<?> access) {
        // The compiler adds the latter to every exhaustive switch.
        return access.getTargetOwner().getName().endsWith("Exception")
                && !access.getTargetOwner().isEquivalentTo(MatchException.class);
    }

    private static boolean isRule(JavaCodeUnitAccess<?> access) {
        return access.getTargetOwner().getPackageName().equals(MODEL + ".rules");
    }

    /** {@code SchemaCodec} also decodes requests. It passes their checks to {@code Input.checked}, which a stored tree ignores. */
    private static boolean isOnlyForRequests(JavaCodeUnitAccess<?> access) {
        // Input skips these calls if the tree is stored.
        if (CallGraph.nameOf(access.getOrigin()).equals("Input.whole")) {
            return access.getName().equals("rejectIgnored");
        }
        if (CallGraph.nameOf(access.getOrigin()).equals("Input.takes")) {
            return access.getName().equals("rejectRestricting");
        }
        return access instanceof JavaMethodReference
                && (isRule(access) || access.getTargetOwner().isEquivalentTo(Payloads.class))
                && access.getOrigin().getMethodCallsFromSelf().stream()
                        .anyMatch(call -> call.getName().equals("checked"));
    }
}
