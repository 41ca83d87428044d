package io.grape.vectors.priority;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/** The C library, for what Java cannot ask of the scheduler. Any thread. */
final class SystemLibrary {
    private SystemLibrary() {}

    /** Finds a function; throws if there is none of that name, or if native access is forbidden to this module. */
    @SuppressWarnings("restricted")
    static MethodHandle function(String name, FunctionDescriptor signature, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().find(name).orElseThrow(), signature, options);
    }
}
