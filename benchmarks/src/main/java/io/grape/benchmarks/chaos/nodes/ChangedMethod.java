package io.grape.benchmarks.chaos.nodes;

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
 * A method with another body, to break a build on purpose before its class is loaded.
 *
 * @param className class to change
 * @param method    its only method of this name
 * @param body      what it does instead
 */
public record ChangedMethod(String className, String method, Consumer<CodeBuilder> body) {
    private boolean isOf(MethodModel model) {
        return model.methodName().equalsString(method);
    }

    /**
     * Gives this process a class with other methods, before it is loaded.
     *
     * @param neighbour a class of the same package that does not load the changed one
     * @throws IOException as {@link #classWith}, or if it is too late
     */
    public static void define(String neighbour, List<ChangedMethod> changes) throws IOException {
        try {
            MethodHandles.privateLookupIn(Class.forName(neighbour), MethodHandles.lookup())
                    .defineClass(classWith(changes));
        } catch (ReflectiveOperationException | LinkageError failed) {
            throw new IOException(changes.getFirst().className() + " cannot be changed: " + failed, failed);
        }
    }

    /**
     * Returns the bytes of a class with other methods.
     *
     * @param changes of that class
     * @throws IOException if the class or a method is not there, so that nothing would be broken
     */
    public static byte[] classWith(List<ChangedMethod> changes) throws IOException {
        String className = changes.getFirst().className();
        String resource = className.replace('.', '/') + ".class";
        try (InputStream in = ChangedMethod.class.getClassLoader().getResourceAsStream(resource)) {
            if (in == null) {
                throw new IOException("there is no class " + className);
            }
            ClassModel model = ClassFile.of().parse(in.readAllBytes());
            ClassTransform transform = ClassTransform.ACCEPT_ALL;
            for (ChangedMethod change : changes) {
                if (model.methods().stream().filter(change::isOf).count() != 1) {
                    throw new IOException(className + " has no single method " + change.method());
                }
                transform = transform.andThen((builder, element) -> {
                    if (element instanceof MethodModel method && change.isOf(method)) {
                        builder.withMethodBody(
                                method.methodName().stringValue(),
                                method.methodTypeSymbol(),
                                method.flags().flagsMask(),
                                change.body());
                    } else {
                        builder.with(element);
                    }
                });
            }
            return ClassFile.of().transformClass(model, transform);
        }
    }
}
