package io.grape.platform.file;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the number of files that a volume can still hold, which the JDK does not expose. See statvfs(3). Thread-safe. */
public final class Inodes {
    private static final Logger LOG = LoggerFactory.getLogger(Inodes.class);

    // The layout of struct statvfs on 64-bit Linux.
    private static final int STRUCT_BYTES = 112;
    private static final int TOTAL_OFFSET = 40;
    private static final int AVAILABLE_OFFSET = 56;

    private static final @Nullable MethodHandle STATVFS = link();

    private Inodes() {}

    /** Returns the free inodes of a directory's volume, or {@link Long#MAX_VALUE} if they are unlimited or unknown. May block. */
    public static long available(Path directory) {
        if (STATVFS == null) {
            return Long.MAX_VALUE;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment volume = arena.allocate(STRUCT_BYTES, Long.BYTES);
            int result = (int) STATVFS.invokeExact(arena.allocateFrom(directory.toString()), volume);
            long available = volume.get(ValueLayout.JAVA_LONG, AVAILABLE_OFFSET);
            // File systems without a limit report a total of 0 (Btrfs) or the largest unsigned number (CephFS).
            boolean isLimited = result == 0 && volume.get(ValueLayout.JAVA_LONG, TOTAL_OFFSET) > 0 && available >= 0;
            return isLimited ? available : Long.MAX_VALUE;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call statvfs for " + directory, e);
        }
    }

    @SuppressWarnings("restricted")
    private static @Nullable MethodHandle link() {
        if (!"Linux".equals(System.getProperty("os.name")) || ValueLayout.ADDRESS.byteSize() != Long.BYTES) {
            return null;
        }
        try {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(
                    linker.defaultLookup().findOrThrow("statvfs"),
                    FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.ADDRESS));
        } catch (RuntimeException e) {
            // Native access may be disabled for this module.
            LOG.info("Free inodes cannot be monitored: error={}", e.toString());
            return null;
        }
    }
}
