package io.grape.testbed;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.grape.cli.demo.cluster.ShutdownHook;
import io.grape.testbed.process.Directories;
import io.grape.testbed.process.Subprocess;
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
final class LoopDeviceDisk implements Disk {
    private static final long SIZE_BYTES = 4L << 30;

    /** This request code and the flag below are defined in {@code linux/ext4.h}. */
    private static final long EXT4_IOC_SHUTDOWN = 0x8004_587DL;

    private static final int EXT4_GOING_FLAGS_NOLOGFLUSH = 2;
    private static final int O_RDONLY = 0;

    private final Path directory;
    private final Path image;
    private final ShutdownHook detachOnShutdown;
    private volatile boolean isMounted;

    /**
     * Creates the file system and mounts it at {@code directory}, which must not exist yet.
     *
     * @throws IOException if formatting or mounting fails
     */
    LoopDeviceDisk(Path directory) throws IOException {
        this.directory = Files.createDirectory(directory);
        this.image = directory.resolveSibling("data.ext4");
        Files.deleteIfExists(image);
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(SIZE_BYTES);
        }
        // Reserve no blocks for root, because the node runs as root.
        Subprocess.run("mkfs.ext4", "-q", "-m", "0", image.toString());
        mount();
        this.detachOnShutdown = ShutdownHook.add("detach-disk", this::detach);
    }

    private void mount() throws IOException {
        Subprocess.run("mount", "-o", "loop", image.toString(), directory.toString());
        isMounted = true;
    }

    private void unmount() throws IOException {
        Subprocess.run("umount", directory.toString());
        isMounted = false;
    }

    /** Returns a directory that exists only in the image, so operations on it cannot affect the host file system. */
    private Path lostAndFound() {
        return directory.resolve("lost+found");
    }

    private Path ballast() {
        return lostAndFound().resolve("ballast");
    }

    @Override
    public void fill() throws IOException {
        try {
            Subprocess.run(
                    "fallocate",
                    "--length",
                    Long.toString(SIZE_BYTES),
                    ballast().toString());
        } catch (IOException e) {
            // Expected: the request exceeds the free space, and the file keeps the blocks already allocated.
            if (!Files.exists(ballast()) || Files.size(ballast()) == 0) {
                throw e;
            }
        }
    }

    @Override
    public void cutPower() throws IOException {
        shutDown(lostAndFound());
        unmount();
        mount();
    }

    /** Shuts down the file system that contains {@code path} without flushing its data or its journal. */
    private static void shutDown(Path path) throws IOException {
        Linker.Option variadic = Linker.Option.firstVariadicArg(2);
        MethodHandle open = downcall("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), variadic);
        MethodHandle ioctl = downcall("ioctl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS), variadic);
        MethodHandle close = downcall("close", FunctionDescriptor.ofVoid(JAVA_INT));
        int result;
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = (int) open.invokeExact(arena.allocateFrom(path.toString()), O_RDONLY);
            result = (int) ioctl.invokeExact(
                    descriptor, EXT4_IOC_SHUTDOWN, arena.allocateFrom(JAVA_INT, EXT4_GOING_FLAGS_NOLOGFLUSH));
            close.invokeExact(descriptor);
        } catch (Throwable e) {
            throw new IOException("native call to shut down the file system failed", e);
        }
        if (result != 0) {
            throw new IOException("cannot shut down the file system at " + path + "; check that it is mounted");
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle downcall(String name, FunctionDescriptor signature, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature, options);
    }

    @Override
    public void eject() throws IOException {
        unmount();
    }

    @Override
    public boolean isEjected() {
        return !isMounted;
    }

    @Override
    public void heal() throws IOException {
        if (isEjected()) {
            Directories.recreate(directory);
            mount();
        }
        if (Files.deleteIfExists(ballast())) {
            // Without a sync, the blocks are not freed until the next ext4 journal commit.
            Subprocess.run("sync", lostAndFound().toString());
        }
    }

    /** Unmounts lazily, so a node may still be running. The kernel releases the mount when its last file is closed. */
    private synchronized void detach() {
        if (isMounted) {
            try {
                Subprocess.run("umount", "--lazy", directory.toString());
                isMounted = false;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public void close() {
        detach();
        detachOnShutdown.close();
    }
}
