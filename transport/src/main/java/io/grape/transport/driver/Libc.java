package io.grape.transport.driver;

import java.lang.invoke.MethodHandle;
import java.lang.reflect.Array;
import java.util.Locale;
import java.util.Optional;

/**
 * Links C library functions whose parameters and result are primitives.
 *
 * <p>This module targets Java 21, and {@code java.lang.foreign} became final in Java 22, so linking uses reflection.
 * Calls through the returned handles do not.
 */
final class Libc {
    private static final int FIRST_RELEASE_WITH_FOREIGN_API = 22;

    private Libc() {}

    /** Returns whether this is a 64-bit JVM that has the foreign function API and grants this module native access. */
    static boolean isAvailable() {
        if (Runtime.version().feature() < FIRST_RELEASE_WITH_FOREIGN_API) {
            return false;
        }
        try {
            return (boolean) Module.class.getMethod("isNativeAccessEnabled").invoke(Libc.class.getModule())
                    && "64".equals(System.getProperty("sun.arch.data.model"));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Cannot determine whether native access is enabled", e);
        }
    }

    /** Returns a handle that calls the named function. Requires {@link #isAvailable}. */
    static MethodHandle link(String name, Class<?> result, Class<?>... parameters) {
        try {
            Object layouts = Array.newInstance(foreign("MemoryLayout"), parameters.length);
            for (int i = 0; i < parameters.length; i++) {
                Array.set(layouts, i, layoutOf(parameters[i]));
            }
            Class<?> descriptorType = foreign("FunctionDescriptor");
            Object descriptor = descriptorType
                    .getMethod("of", foreign("MemoryLayout"), layouts.getClass())
                    .invoke(null, layoutOf(result), layouts);
            Object linker = foreign("Linker").getMethod("nativeLinker").invoke(null);
            Object symbols = foreign("Linker").getMethod("defaultLookup").invoke(linker);
            Optional<?> address = (Optional<?>)
                    foreign("SymbolLookup").getMethod("find", String.class).invoke(symbols, name);
            Object noOptions = Array.newInstance(foreign("Linker$Option"), 0);
            return (MethodHandle) foreign("Linker")
                    .getMethod("downcallHandle", foreign("MemorySegment"), descriptorType, noOptions.getClass())
                    .invoke(linker, address.orElseThrow(), descriptor, noOptions);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Cannot link C function " + name, e);
        }
    }

    private static Object layoutOf(Class<?> primitive) throws ReflectiveOperationException {
        String constant = "JAVA_" + primitive.getName().toUpperCase(Locale.ROOT);
        return foreign("ValueLayout").getField(constant).get(null);
    }

    private static Class<?> foreign(String simpleName) throws ClassNotFoundException {
        return Class.forName("java.lang.foreign." + simpleName);
    }
}
