package io.grape.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.GoldenFiles;
import io.grape.query.filter.CompiledFilter;
import io.grape.query.filter.FieldValues;
import io.grape.query.filter.ValueRules;
import io.grape.query.text.Bm25Embedder;
import io.grape.query.update.CompiledBatch;
import io.grape.query.update.PointDraft;
import io.grape.store.catalog.CatalogEditor;
import io.grape.store.catalog.CatalogEntry;
import io.grape.store.state.StateCodec;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.ThrowInstruction;
import java.lang.constant.DirectMethodHandleDesc;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Finds, in the class files, every check of the model that apply can reach. Golden entries notice a new rule only if one of
 * them happens to break it.
 */
class ApplyRulesTest {
    private static final String MODEL = "io/grape/model/";
    private static final List<Class<?>> APPLY = List.of(
            UpdateHandler.class,
            UpdateTask.class,
            UpsertHandler.class,
            ImportHandler.class,
            RowValidator.class,
            CatalogEditor.class,
            CatalogEntry.class,
            StateCodec.class,
            CompiledBatch.class,
            PointDraft.class,
            CompiledFilter.class,
            FieldValues.class,
            ValueRules.class,
            Bm25Embedder.class);

    private final Map<Method, List<CodeElement>> reachable = new HashMap<>();

    private record Method(String owner, String name, String descriptor) {
        @Override
        public String toString() {
            return owner.substring(owner.lastIndexOf('/') + 1) + "." + name.replaceAll("\\$\\d+$", "");
        }
    }

    ApplyRulesTest() {
        Stream.concat(APPLY.stream().map(Class::getName), Stream.of("io.grape.store.state.CatalogHandler"))
                .flatMap(name -> parse(name.replace('.', '/')).methods().stream())
                .filter(method -> !method.methodName().equalsString("validate"))
                .flatMap(method -> calls(code(method)))
                .forEach(this::visit);
    }

    @Test
    void applyNeverUsesTheDecodersOfRequests() {
        assertThat(reachable.keySet())
                .map(Method::toString)
                .contains("LogDecoder.updates")
                .noneMatch(name -> name.matches("\\w*(Codec|Batches)\\.decode.*|Trees\\.from.*"));
    }

    @Test
    void checksThatApplyRunsAreUnchanged() throws IOException {
        assertThat(rules())
                .as(
                        "These checks run on committed entries. Put a new rule in UpdateRequests or UpdateValidator, or make it"
                                + " depend on the feature version. Edit the file only if every old entry keeps its outcome.")
                .containsExactlyInAnyOrderElementsOf(GoldenFiles.lines("apply-rules.txt"));
    }

    /** Describes each method that can throw, and each regular expression. */
    List<String> rules() {
        Set<Method> throwing = new HashSet<>();
        for (int known = -1; known < throwing.size(); ) {
            known = throwing.size();
            reachable.forEach((method, code) -> {
                if (code.stream().anyMatch(ThrowInstruction.class::isInstance)
                        || calls(code).anyMatch(throwing::contains)) {
                    throwing.add(method);
                }
            });
        }
        List<String> rules = new ArrayList<>();
        reachable.forEach((method, code) -> {
            if (method.name().equals("<clinit>")) {
                constants(code, String.class)
                        .filter(text -> text.contains("["))
                        .forEach(text -> rules.add(method + " " + text));
            }
            if (throwing.contains(method)) {
                List<String> checks = calls(code)
                        .filter(throwing::contains)
                        .map(Method::toString)
                        .toList();
                long branches = code.stream()
                        .filter(BranchInstruction.class::isInstance)
                        .count();
                rules.add(method + " calls=" + checks + " branches=" + branches + " numbers="
                        + constants(code, Number.class).toList());
            }
        });
        return rules.stream().sorted().toList();
    }

    private void visit(Method target) {
        if (!target.owner().startsWith(MODEL) || reachable.containsKey(target)) {
            return;
        }
        ClassModel owner = parse(target.owner());
        List<CodeElement> code = owner.methods().stream()
                .filter(method -> method.methodName().equalsString(target.name())
                        && method.methodType().equalsString(target.descriptor()))
                .flatMap(method -> code(method).stream())
                .toList();
        reachable.put(target, code);
        calls(code).forEach(this::visit);
        visit(new Method(target.owner(), "<clinit>", "()V"));
        owner.findAttribute(Attributes.permittedSubclasses()).stream()
                .flatMap(attribute -> attribute.permittedSubclasses().stream())
                .forEach(type -> visit(new Method(type.asInternalName(), target.name(), target.descriptor())));
    }

    private static Stream<Method> calls(List<CodeElement> code) {
        return code.stream().flatMap(element -> switch (element) {
            case InvokeInstruction call ->
                Stream.of(new Method(
                        call.owner().asInternalName(),
                        call.name().stringValue(),
                        call.type().stringValue()));
            case InvokeDynamicInstruction lambda ->
                only(DirectMethodHandleDesc.class, lambda.bootstrapArgs().stream())
                        .map(handle -> new Method(
                                handle.owner().descriptorString().replaceAll("^L|;$", ""),
                                handle.methodName(),
                                handle.lookupDescriptor()));
            default -> Stream.empty();
        });
    }

    private static <T> Stream<T> constants(List<CodeElement> code, Class<T> type) {
        return only(type, only(ConstantInstruction.class, code.stream()).map(ConstantInstruction::constantValue));
    }

    private static <T> Stream<T> only(Class<T> type, Stream<?> values) {
        return values.filter(type::isInstance).map(type::cast);
    }

    private static List<CodeElement> code(MethodModel method) {
        return method.code().map(code -> code.elementList()).orElse(List.of());
    }

    private static ClassModel parse(String name) {
        try (InputStream file = ApplyRulesTest.class.getResourceAsStream("/" + name + ".class")) {
            return ClassFile.of().parse(file.readAllBytes());
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }
}
