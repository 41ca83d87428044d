package io.grape.vectors.segment;

import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** An open file of a {@link StoreImage}. Not thread-safe. */
public final class ImageReader implements AutoCloseable {
    /** The alignment that {@link #readUncached} needs in the file and in memory. */
    public static final int ALIGNMENT_BYTES = 1 << 12;

    private static final @Nullable OpenOption DIRECT = directOption();

    private final FileChannel channel;
    private final Path path;
    private final StoreImage.ImageFile location;

    ImageReader(FileChannel channel, Path path, StoreImage.ImageFile location) {
        this.channel = channel;
        this.path = path;
        this.location = location;
    }

    /**
     * Reads a range as of the image, without verifying it.
     *
     * @throws VectorsException with {@code CORRUPT_FILE}, naming the file and offset, if the read fails
     */
    public void read(long offset, int length, MemorySegment target) {
        MemorySegment bytes = target.asSlice(0, length).fill((byte) 0);
        for (int array = 0; array < 2; array++) {
            long from = Math.max(array == 0 ? 0 : location.start(array), offset);
            long to = Math.min(location.usedEnd(array), offset + length);
            if (from < to) {
                DiskReads.readFully(
                        channel,
                        path,
                        from,
                        bytes.asSlice(from - offset, to - from).asByteBuffer());
            }
        }
    }

    /** Like {@link #read}, but bypasses the page cache if the file system can. May overwrite all of {@code target}. */
    public void readUncached(long offset, int length, MemorySegment target) {
        if (!tryReadDirect(offset, length, target)) {
            read(offset, length, target);
            return;
        }
        for (int array = 0; array < 2; array++) {
            long unusedFrom = Math.clamp(location.usedEnd(array) - offset, 0, length);
            long unusedTo = array == 0 ? Math.clamp(location.start(1) - offset, 0, length) : length;
            target.asSlice(unusedFrom, unusedTo - unusedFrom).fill((byte) 0);
        }
    }

    private boolean tryReadDirect(long offset, int length, MemorySegment target) {
        if (DIRECT == null) {
            return false;
        }
        try (FileChannel direct = FileChannel.open(path, StandardOpenOption.READ, DIRECT)) {
            return direct.read(target.asByteBuffer(), offset) >= length;
        } catch (IOException | UnsupportedOperationException e) {
            // If this is a device error, the ordinary read reports it.
            return false;
        }
    }

    /** Uses reflection, because javac's warning about the option cannot be suppressed. */
    private static @Nullable OpenOption directOption() {
        try {
            return (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot close " + path, e);
        }
    }
}
