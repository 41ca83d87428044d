package io.grape.platform.file;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.grape.platform.HotPath;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a path still leads to the same file, which must stay open so that its inode is not reused. The JDK's way
 * allocates, so statx(2) confirms the usual case. Thread-safe: concurrent calls write the same result.
 */
final class FileIdentity {
    private static final int AT_FDCWD = -100;
    private static final int STATX_INO = 0x100;

    // The layout of struct statx, which is the same on all processors.
    private static final int STRUCT_BYTES = 256;
    private static final int INODE_OFFSET = 32;
    private static final int DEVICE_OFFSET = 136;

    private static final @Nullable MethodHandle STATX = link();

    private final Path path;
    private final @Nullable Object key;
    private final MemorySegment name;
    private final MemorySegment status;
    private final long inode;
    private final long device;

    private FileIdentity(Path path, @Nullable Object key, MemorySegment name, MemorySegment status) {
        this.path = path;
        this.key = key;
        this.name = name;
        this.status = status;
        this.inode = status.get(JAVA_LONG, INODE_OFFSET);
        this.device = status.get(JAVA_LONG, DEVICE_OFFSET);
    }

    static FileIdentity of(Path path) throws IOException {
        Arena arena = Arena.ofAuto();
        MemorySegment name = arena.allocateFrom(path.toString());
        MemorySegment status = arena.allocate(STRUCT_BYTES, Long.BYTES);
        var _ = statx(name, status);
        return new FileIdentity(path, keyOf(path), name, status);
    }

    /** Returns false if the file, or a directory above it, has been deleted, renamed or replaced. */
    @HotPath
    boolean isCurrent() throws IOException {
        if (statx(name, status)
                && status.get(JAVA_LONG, INODE_OFFSET) == inode
                && status.get(JAVA_LONG, DEVICE_OFFSET) == device) {
            return true;
        }
        try {
            return Objects.equals(key, keyOf(path));
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    private static @Nullable Object keyOf(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    }

    private static boolean statx(MemorySegment name, MemorySegment status) {
        try {
            return STATX != null
                    && (int) STATX.invokeExact(AT_FDCWD, name.address(), 0, STATX_INO, status.address()) == 0;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call statx", e);
        }
    }

    @SuppressWarnings("restricted")
    private static @Nullable MethodHandle link() {
        try {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(
                    linker.defaultLookup().findOrThrow("statx"),
                    FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_LONG));
        } catch (RuntimeException _) {
            // The system is not Linux, or native access is disabled.
            return null;
        }
    }
}
