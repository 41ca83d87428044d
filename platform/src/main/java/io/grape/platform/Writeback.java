package io.grape.platform;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/**
 * Starts writing dirty pages to the disk early; see {@code sync_file_range(2)}. Linux otherwise writes all dirty pages of a
 * file at once after 30 seconds, and every sync on that disk waits behind them.
 *
 * <p>This makes nothing durable. Unlike a sync, it also leaves a write error for the next sync to report. Thread-safe.
 */
public final class Writeback {
    private static final boolean IS_LINUX = System.getProperty("os.name", "").startsWith("Linux");
    private static final int READ_ONLY_CLOSE_ON_EXEC = 0x80000;
    private static final int SYNC_FILE_RANGE_WRITE = 2;

    /** Initialized only on Linux. */
    private static final class Libc {
        static final MethodHandle OPEN = NativeMemory.link("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
        static final MethodHandle CLOSE = NativeMemory.link("close", FunctionDescriptor.ofVoid(JAVA_INT));
        static final MethodHandle SYNC_FILE_RANGE = NativeMemory.link(
                "sync_file_range", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
    }

    private Writeback() {}

    /**
     * Starts writing a range of a file, without waiting for the result. Blocks only if the device's queue is full.
     *
     * @return false if the file has been deleted, or the system does not support it
     */
    public static boolean start(Path file, long offset, long bytes) {
        if (!IS_LINUX) {
            return false;
        }
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = (int) Libc.OPEN.invokeExact(arena.allocateFrom(file.toString()), READ_ONLY_CLOSE_ON_EXEC);
            if (descriptor < 0) {
                return false;
            }
            int result = (int) Libc.SYNC_FILE_RANGE.invokeExact(descriptor, offset, bytes, SYNC_FILE_RANGE_WRITE);
            Libc.CLOSE.invokeExact(descriptor);
            return result == 0;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call sync_file_range", e);
        }
    }
}
