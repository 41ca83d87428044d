package io.grape.platform;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;

/** The C library's functions for files and the page cache. Must be used only on Linux. */
final class Libc {
    static final int READ_ONLY_CLOSE_ON_EXEC = 0x80000;
    static final MethodHandle OPEN = NativeMemory.link("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    static final MethodHandle CLOSE = NativeMemory.link("close", FunctionDescriptor.ofVoid(JAVA_INT));
    static final MethodHandle SYNC_FILE_RANGE = NativeMemory.link(
            "sync_file_range", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
    static final MethodHandle FADVISE =
            NativeMemory.link("posix_fadvise", FunctionDescriptor.ofVoid(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
    static final MethodHandle MINCORE =
            NativeMemory.link("mincore", FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG));

    private Libc() {}
}
