package io.grape.platform;

import java.lang.foreign.Arena;
import java.nio.file.Path;

/**
 * Starts writing dirty pages to the disk early; see {@code sync_file_range(2)}. Linux otherwise writes all dirty pages of a
 * file at once after 30 seconds, and every sync on that disk waits behind them.
 *
 * <p>This makes nothing durable. Unlike a sync, it also leaves a write error for the next sync to report. Thread-safe.
 */
public final class Writeback {
    private static final int SYNC_FILE_RANGE_WRITE = 2;

    private Writeback() {}

    /**
     * Starts writing a range of a file, without waiting for the result. Blocks only if the device's queue is full.
     *
     * @return false if the file has been deleted, or the system does not support it
     */
    public static boolean start(Path file, long offset, long bytes) {
        if (!NativeMemory.IS_LINUX) {
            return false;
        }
        try (Arena arena = Arena.ofConfined()) {
            int descriptor =
                    (int) Libc.OPEN.invokeExact(arena.allocateFrom(file.toString()), Libc.READ_ONLY_CLOSE_ON_EXEC);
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
