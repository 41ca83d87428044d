package io.grape.benchmarks.gates;

import java.lang.classfile.Annotation;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.classfile.instruction.NewMultiArrayInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.NewPrimitiveArrayInstruction;
import java.lang.classfile.instruction.NewReferenceArrayInstruction;
import java.lang.reflect.AccessFlag;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks that methods annotated with {@code HotPath} neither allocate nor lock.
 *
 * <p>A hot path must create its exceptions in a separate method. Only {@code assert} statements are exempt, because
 * their messages are built only after a bug is detected.
 */
final class HotPathRules {
    private static final Set<String> BOXED_TYPES = Set.of(
            "java/lang/Boolean",
            "java/lang/Byte",
            "java/lang/Character",
            "java/lang/Short",
            "java/lang/Integer",
            "java/lang/Long",
            "java/lang/Float",
            "java/lang/Double");

    private HotPathRules() {}

    /** Returns the qualified names of all annotated methods. */
    static List<String> annotatedMethods(List<Path> classFiles) {
        List<String> names = new ArrayList<>();
        for (Path file : classFiles) {
            ClassModel model = ForbiddenApis.parse(file);
            model.methods().stream()
                    .filter(HotPathRules::isAnnotated)
                    .forEach(method -> names.add(name(model, method)));
        }
        return names;
    }

    /** Returns one message for each violation in an annotated method. */
    static List<String> violations(List<Path> classFiles) {
        List<String> violations = new ArrayList<>();
        for (Path file : classFiles) {
            ClassModel model = ForbiddenApis.parse(file);
            for (MethodModel method : model.methods()) {
                if (isAnnotated(method)) {
                    check(model, method, violations);
                }
            }
        }
        return violations;
    }

    private static void check(ClassModel model, MethodModel method, List<String> violations) {
        String name = name(model, method);
        if (method.flags().has(AccessFlag.SYNCHRONIZED)) {
            violations.add(name + " is synchronized");
        }
        method.code().ifPresent(code -> {
            Label assertionEnd = null;
            boolean atAssertionStart = false;
            for (CodeElement element : code) {
                if (element instanceof FieldInstruction field && field.name().equalsString("$assertionsDisabled")) {
                    atAssertionStart = true;
                } else if (atAssertionStart && element instanceof BranchInstruction branch) {
                    assertionEnd = branch.target();
                    atAssertionStart = false;
                } else if (element instanceof LabelTarget target
                        && target.label().equals(assertionEnd)) {
                    assertionEnd = null;
                }
                String violation = assertionEnd == null ? checkInstruction(element) : null;
                if (violation != null) {
                    violations.add(name + " " + violation);
                }
            }
        });
    }

    /** Returns a description of the violation, or null if the instruction is allowed. */
    private static String checkInstruction(CodeElement element) {
        return switch (element) {
            case NewObjectInstruction allocation ->
                checkNewObject(allocation.className().asInternalName());
            case NewPrimitiveArrayInstruction allocation -> "allocates an array of " + allocation.typeKind();
            case NewReferenceArrayInstruction allocation ->
                "allocates an array of " + allocation.componentType().asInternalName();
            case NewMultiArrayInstruction allocation -> "allocates an array of arrays";
            case MonitorInstruction lock when lock.opcode() == Opcode.MONITORENTER -> "takes a lock";
            case InvokeDynamicInstruction dynamic -> checkInvokeDynamic(dynamic);
            case InvokeInstruction call -> checkCall(call);
            default -> null;
        };
    }

    private static String checkNewObject(String type) {
        // javac emits this for exhaustive switches. It is thrown only if the enum changed after compilation.
        boolean isCompilerGenerated = type.equals("java/lang/MatchException");
        return isCompilerGenerated ? null : "allocates a new " + type.replace('/', '.');
    }

    private static String checkInvokeDynamic(InvokeDynamicInstruction dynamic) {
        String factory = dynamic.bootstrapMethod().owner().displayName();
        int captured = dynamic.typeSymbol().parameterCount();
        return switch (factory) {
            case "StringConcatFactory" -> "concatenates strings";
            case "LambdaMetafactory" ->
                captured == 0 ? null : "allocates a lambda that captures " + captured + " values";
            default -> "links " + factory + " at run time";
        };
    }

    private static String checkCall(InvokeInstruction call) {
        String owner = call.owner().asInternalName();
        String name = call.name().stringValue();
        String type = call.type().stringValue();
        if (name.equals("valueOf") && BOXED_TYPES.contains(owner) && type.indexOf(')') == 2) {
            return "boxes into " + owner.replace('/', '.');
        }
        if (name.equals("values") && type.startsWith("()[L")) {
            return "copies the values of " + owner.replace('/', '.');
        }
        if (owner.startsWith("java/util/stream/") || owner.startsWith("java/util/Optional")) {
            return "uses " + owner.replace('/', '.');
        }
        return null;
    }

    private static boolean isAnnotated(MethodModel method) {
        Stream<Annotation> invisible = method.findAttribute(Attributes.runtimeInvisibleAnnotations()).stream()
                .flatMap(attribute -> attribute.annotations().stream());
        Stream<Annotation> visible = method.findAttribute(Attributes.runtimeVisibleAnnotations()).stream()
                .flatMap(attribute -> attribute.annotations().stream());
        return Stream.concat(invisible, visible)
                .anyMatch(annotation -> annotation.classSymbol().displayName().equals("HotPath"));
    }

    private static String name(ClassModel model, MethodModel method) {
        return ForbiddenApis.className(model) + "." + method.methodName().stringValue();
    }
}
