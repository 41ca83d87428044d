package io.grape.vectors.segment;

import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** An open file of a {@link StoreImage}. Not thread-safe. */
public final class ImageReader implements AutoCloseable {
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

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new VectorsException(Reason.IO_FAILED, "cannot close " + path, e);
        }
    }
}
