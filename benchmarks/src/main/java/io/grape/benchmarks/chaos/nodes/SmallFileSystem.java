package io.grape.benchmarks.chaos.nodes;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.grape.benchmarks.cluster.Directories;
import io.grape.benchmarks.process.Program;
import io.grape.cli.demo.cluster.ShutdownHook;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A dedicated ext4 file system for one node, backed by a sparse image next to its data directory. It produces real
 * out-of-space errors, and a power cut discards all unsynced data, including memory-mapped writes and directory
 * entries.
 *
 * <p>Requires Linux, {@code mkfs.ext4}, {@code fallocate} and permission to mount. Closing does not delete the image.
 * Not thread-safe, except that a shutdown hook may unmount it.
 */
final class SmallFileSystem implements Disk {
    private static final long BYTES = 4L << 30;

    /** This request code and the flag below are defined in {@code linux/ext4.h}. */
    private static final long SHUTDOWN = 0x8004_587DL;

    private static final int WITHOUT_FLUSH = 2;
    private static final int READ_ONLY = 0;

    private final Path directory;
    private final Path image;
    private final ShutdownHook detachOnShutdown;
    private volatile boolean isMounted;

    /**
     * Creates the file system and mounts it at {@code directory}, which must not exist yet.
     *
     * @throws IOException if formatting or mounting fails
     */
    SmallFileSystem(Path directory) throws IOException {
        this.directory = Files.createDirectory(directory);
        this.image = directory.resolveSibling("data.ext4");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(BYTES);
        }
        // Reserve no blocks for root, because the node runs as root.
        Program.run("mkfs.ext4", "-q", "-m", "0", image.toString());
        mount();
        this.detachOnShutdown = ShutdownHook.add("detach-disk", this::detach);
    }

    private void mount() throws IOException {
        Program.run("mount", "-o", "loop", image.toString(), directory.toString());
        isMounted = true;
    }

    private void unmount() throws IOException {
        Program.run("umount", directory.toString());
        isMounted = false;
    }

    /** Returns a directory that exists only in the image, so operations on it cannot affect the host file system. */
    private Path inside() {
        return directory.resolve("lost+found");
    }

    private Path ballast() {
        return inside().resolve("ballast");
    }

    @Override
    public void fill() throws IOException {
        try {
            Program.run("fallocate", "--length", Long.toString(BYTES), ballast().toString());
        } catch (IOException noRoom) {
            // Expected: the request exceeds the free space, and the file keeps the blocks already allocated.
            if (!Files.exists(ballast()) || Files.size(ballast()) == 0) {
                throw noRoom;
            }
        }
    }

    @Override
    public void cutPower() throws IOException {
        shutDown(inside());
        unmount();
        mount();
    }

    /** Shuts down the file system that contains {@code path} without flushing its data or its journal. */
    private static void shutDown(Path path) throws IOException {
        Linker.Option afterTwo = Linker.Option.firstVariadicArg(2);
        MethodHandle open = function("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), afterTwo);
        MethodHandle ioctl = function("ioctl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS), afterTwo);
        MethodHandle close = function("close", FunctionDescriptor.ofVoid(JAVA_INT));
        int result;
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = (int) open.invokeExact(arena.allocateFrom(path.toString()), READ_ONLY);
            result = (int) ioctl.invokeExact(descriptor, SHUTDOWN, arena.allocateFrom(JAVA_INT, WITHOUT_FLUSH));
            close.invokeExact(descriptor);
        } catch (Throwable failed) {
            throw new IOException("native call to shut down the file system failed", failed);
        }
        if (result != 0) {
            throw new IOException("cannot shut down the file system at " + path + "; check that it is mounted");
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function(String name, FunctionDescriptor signature, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
    }

    @Override
    public void takeOut() throws IOException {
        unmount();
    }

    @Override
    public boolean isOut() {
        return !isMounted;
    }

    @Override
    public void heal() throws IOException {
        if (isOut()) {
            Directories.fresh(directory);
            mount();
        }
        if (Files.deleteIfExists(ballast())) {
            // Without a sync, the blocks are not freed until the next ext4 journal commit.
            Program.run("sync", inside().toString());
        }
    }

    /** Unmounts lazily, so a node may still be running. The kernel releases the mount when its last file is closed. */
    private synchronized void detach() {
        if (isMounted) {
            try {
                Program.run("umount", "--lazy", directory.toString());
                isMounted = false;
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    @Override
    public void close() {
        detach();
        detachOnShutdown.close();
    }
}
