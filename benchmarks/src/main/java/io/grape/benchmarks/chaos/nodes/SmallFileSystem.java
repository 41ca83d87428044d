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
 * An ext4 of one node's own, in a sparse image beside its directory. It can really be full, and at a power cut the kernel drops what was not
 * forced of every file, mapped ones and their names too.
 *
 * <p>Needs Linux, {@code mkfs.ext4}, {@code fallocate} and the right to mount. The image stays when this is closed. One thread, and a shutdown hook.
 */
final class SmallFileSystem implements Disk {
    private static final long BYTES = 4L << 30;

    /** {@code EXT4_IOC_SHUTDOWN} and {@code EXT4_GOING_FLAGS_NOLOGFLUSH} of {@code linux/ext4.h}. */
    private static final long SHUTDOWN = 0x8004_587DL;

    private static final int WITHOUT_FLUSH = 2;
    private static final int READ_ONLY = 0;

    private final Path directory;
    private final Path image;
    private final ShutdownHook detachOnShutdown;
    private volatile boolean isMounted;

    /**
     * Makes it, and mounts it at a directory that does not exist yet.
     *
     * @throws IOException with what the system said, if it does not allow that
     */
    SmallFileSystem(Path directory) throws IOException {
        this.directory = Files.createDirectory(directory);
        this.image = directory.resolveSibling("data.ext4");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(BYTES);
        }
        // No blocks are kept for root, as whom the node runs.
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

    /** Only the image has this directory, so what is done through it cannot hit the file system of the machine. */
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
            // More is asked for than there is, and the file keeps what it got.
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

    /** Has the file system that holds a path write nothing more, not its own log either. */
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
            throw new IOException("the C library cannot be called", failed);
        }
        if (result != 0) {
            throw new IOException("the file system of " + path + " was not shut down: is it mounted?");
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
            // Else its blocks come back only with the next commit of the file system's log.
            Program.run("sync", inside().toString());
        }
    }

    /** Also under a process that still runs: the kernel lets go of it with the last open file. */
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
