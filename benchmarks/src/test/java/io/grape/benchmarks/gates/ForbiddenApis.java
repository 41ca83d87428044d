package io.grape.benchmarks.gates;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds uses of forbidden APIs in class files. */
final class ForbiddenApis {
    /** APIs forbidden in both production and test code, mapped to the recommended alternative. */
    static final Map<String, String> EVERYWHERE = Map.of(
            "java/lang/Thread.sleep", "await a condition or inject a clock",
            "java/lang/Throwable.printStackTrace", "log or propagate the exception");

    /** APIs forbidden in production code. */
    static final Map<String, String> MAIN = Map.of(
            "java/lang/System.out", "only the CLI may write to the console; use a logger",
            "java/lang/System.err", "only the CLI may write to the console; use a logger",
            "java/lang/System.exit", "only the CLI may exit the process");

    /** APIs forbidden in the production code of modules that must use an injected clock. */
    static final Map<String, String> INJECTED_CLOCK =
            Map.of("java/lang/System.currentTimeMillis", "the wall clock is not monotonic; use an injected NanoClock");

    private static final Set<String> UNSAFE = Set.of("sun/misc/Unsafe", "jdk/internal/misc/Unsafe");

    private ForbiddenApis() {}

    /** Returns one message for each use of a forbidden API. */
    static List<String> violations(List<Path> classFiles, Map<String, String> banned) {
        List<String> violations = new ArrayList<>();
        for (Path file : classFiles) {
            ClassModel model = parse(file);
            for (MethodModel method : model.methods()) {
                method.code().ifPresent(code -> {
                    for (CodeElement element : code) {
                        String target = target(element);
                        String advice = advice(target, banned);
                        if (advice != null) {
                            violations.add(className(model) + "."
                                    + method.methodName().stringValue() + " uses " + target + ": " + advice);
                        }
                    }
                });
            }
        }
        return violations;
    }

    static ClassModel parse(Path file) {
        try {
            return ClassFile.of().parse(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String className(ClassModel model) {
        return model.thisClass().asInternalName().replace('/', '.');
    }

    private static String advice(String target, Map<String, String> banned) {
        if (target == null) {
            return null;
        }
        String owner = target.substring(0, target.lastIndexOf('.'));
        if (UNSAFE.contains(owner)) {
            return "use Agrona's buffers, VarHandle or MemorySegment";
        }
        // Match any owner, because the class file records the exception's static type rather than Throwable.
        if (target.endsWith(".printStackTrace") && banned.containsKey("java/lang/Throwable.printStackTrace")) {
            return banned.get("java/lang/Throwable.printStackTrace");
        }
        return banned.get(target);
    }

    private static String target(CodeElement element) {
        return switch (element) {
            case InvokeInstruction call ->
                call.owner().asInternalName() + "." + call.name().stringValue();
            case FieldInstruction field ->
                field.owner().asInternalName() + "." + field.name().stringValue();
            default -> null;
        };
    }
}
