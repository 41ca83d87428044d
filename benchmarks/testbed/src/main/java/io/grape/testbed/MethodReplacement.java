package io.grape.testbed;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.MethodModel;
import java.lang.invoke.MethodHandles;
import java.util.List;
import java.util.function.Consumer;

/**
 * A replacement for a method body, used to inject a bug before the class is loaded.
 *
 * @param className binary name of the target class
 * @param method name of the target method, which must not be overloaded
 * @param body generates the replacement bytecode
 */
public record MethodReplacement(String className, String method, Consumer<CodeBuilder> body) {
    private boolean matches(MethodModel model) {
        return model.methodName().equalsString(method);
    }

    /**
     * Defines the transformed class in this process.
     *
     * @param lookupClassName a class in the same package that does not load the target class
     * @throws IOException if {@link #transformClass} fails or the class is already loaded
     */
    public static void define(String lookupClassName, List<MethodReplacement> replacements) throws IOException {
        try {
            MethodHandles.privateLookupIn(Class.forName(lookupClassName), MethodHandles.lookup())
                    .defineClass(transformClass(replacements));
        } catch (ReflectiveOperationException | LinkageError e) {
            throw new IOException(
                    "cannot define transformed class " + replacements.getFirst().className() + ": " + e, e);
        }
    }

    /**
     * Returns the class file with the given method bodies replaced.
     *
     * @param replacements replacements that all target the same class
     * @throws IOException if the class is missing, or a method is missing or overloaded
     */
    public static byte[] transformClass(List<MethodReplacement> replacements) throws IOException {
        String className = replacements.getFirst().className();
        String resource = className.replace('.', '/') + ".class";
        try (InputStream in = MethodReplacement.class.getClassLoader().getResourceAsStream(resource)) {
            if (in == null) {
                throw new IOException("class not found: " + className);
            }
            ClassModel model = ClassFile.of().parse(in.readAllBytes());
            ClassTransform transform = ClassTransform.ACCEPT_ALL;
            for (MethodReplacement replacement : replacements) {
                if (model.methods().stream().filter(replacement::matches).count() != 1) {
                    throw new IOException(className + " must have exactly one method named " + replacement.method());
                }
                transform = transform.andThen((builder, element) -> {
                    if (element instanceof MethodModel method && replacement.matches(method)) {
                        builder.withMethodBody(
                                method.methodName().stringValue(),
                                method.methodTypeSymbol(),
                                method.flags().flagsMask(),
                                replacement.body());
                    } else {
                        builder.with(element);
                    }
                });
            }
            return ClassFile.of().transformClass(model, transform);
        }
    }
}
