package io.grape.platform;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Calls the C library's memory functions without allocating on the heap. Thread-safe. */
public final class NativeMemory {
    /** The expected use of a mapped range; see {@code madvise(2)}. */
    public enum Advice {
        /** A page fault reads only its own page. */
        RANDOM(1),
        /** Starts reading the range in the background. */
        WILL_NEED(3),
        /** Frees the pages. Those of an anonymous mapping then read as zeros. */
        DONT_NEED(4),
        /** A page fault reads and maps a huge page. */
        HUGE_PAGES(14),
        /** Reads and maps the range before returning. Requires Linux 5.14. */
        POPULATE(22);

        private final int code;

        Advice(int code) {
            this.code = code;
        }
    }

    static final boolean IS_LINUX = System.getProperty("os.name", "").startsWith("Linux");
    private static final boolean IS_MACOS = System.getProperty("os.name", "").startsWith("Mac");

    private static final MethodHandle CALLOC = link("calloc", FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG));
    private static final MethodHandle FREE = link("free", FunctionDescriptor.ofVoid(JAVA_LONG));
    private static final @Nullable MethodHandle MADVISE = IS_LINUX || IS_MACOS
            ? link("madvise", FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT))
            : null;
    static final long PAGE_BYTES = MADVISE == null ? 1 : pageBytes();

    /** The JVM generates a class for a method handle after 127 calls, which must not happen on a hot path. */
    static final int WARM_UP_CALLS = 130;

    static {
        for (int i = 0; i < WARM_UP_CALLS; i++) {
            free(allocateZeroed(1));
            advise(0, 0, Advice.WILL_NEED);
        }
    }

    private NativeMemory() {}

    @SuppressWarnings("restricted")
    static MethodHandle link(String name, FunctionDescriptor descriptor) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), descriptor);
    }

    private static int pageBytes() {
        try {
            return (int) link("getpagesize", FunctionDescriptor.of(JAVA_INT)).invokeExact();
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call getpagesize", e);
        }
    }

    /**
     * Returns the address of a zeroed block. The pages of a large block take no memory until they are written.
     *
     * @throws OutOfMemoryError if the operating system rejects the request
     */
    public static long allocateZeroed(long bytes) {
        long address;
        try {
            address = (long) CALLOC.invokeExact(1L, bytes);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call calloc", e);
        }
        if (address == 0) {
            throw new OutOfMemoryError("cannot allocate " + bytes + " bytes of native memory");
        }
        return address;
    }

    /** Like {@link ByteBuffer#allocateDirect}, but on Linux the pages take no memory until they are written. */
    public static ByteBuffer allocateSparse(int bytes) {
        ByteBuffer buffer = ByteBuffer.allocateDirect(bytes);
        long address = MemorySegment.ofBuffer(buffer).address();
        // The first and the last page may hold other allocations.
        long start = (address + PAGE_BYTES - 1) & -PAGE_BYTES;
        long end = (address + bytes) & -PAGE_BYTES;
        try {
            if (start < end) {
                advise(start, end - start, Advice.DONT_NEED);
            }
            return buffer;
        } finally {
            Reference.reachabilityFence(buffer);
        }
    }

    /** Frees a block from {@link #allocateZeroed}. Ignores address 0. */
    public static void free(long address) {
        try {
            FREE.invokeExact(address);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call free", e);
        }
    }

    /** Gives advice for the pages that overlap a mapped range, and returns whether it was accepted. */
    public static boolean advise(long address, long bytes, Advice advice) {
        // Only these two have the same number and meaning on macOS.
        if (!IS_LINUX && advice != Advice.RANDOM && advice != Advice.WILL_NEED) {
            return false;
        }
        long start = address & -PAGE_BYTES;
        try {
            return MADVISE != null && (int) MADVISE.invokeExact(start, address + bytes - start, advice.code) == 0;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call madvise", e);
        }
    }
}
