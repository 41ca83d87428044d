package io.grape.vectors.segment;

import io.grape.platform.HotPath;
import io.grape.platform.NativeMemory;
import java.nio.file.Path;
import java.util.Arrays;
import org.agrona.IoUtil;

/** The mapped files of one {@link SegmentLayout}. Single writer; readers must hold a pin. */
final class SegmentFiles implements AutoCloseable {

    private final Path directory;
    private final SegmentLayout layout;
    private final DiskBudget budget;
    private volatile MappedFile[] files = {};

    /** For each file and array, the address that entry 0 would have if the file began with it. */
    private volatile long[] origins = {};

    SegmentFiles(Path directory, SegmentLayout layout, DiskBudget budget) {
        this.directory = directory;
        this.layout = layout;
        this.budget = budget;
    }

    /** Maps the existing files that hold the given number of entries. */
    void open(long entries) {
        while (files.length < layout.fileCount(entries)) {
            long bytes = layout.fileBytes(files.length);
            add(MappedFile.open(directory.resolve(layout.fileName(files.length)), bytes));
            budget.reserveUnchecked(bytes);
        }
        verifyHeaders();
    }

    void verifyHeaders() {
        MappedFile[] current = files;
        for (int i = 0; i < current.length; i++) {
            FileHeader.validate(current[i], layout, i);
        }
    }

    SegmentLayout layout() {
        return layout;
    }

    int count() {
        return files.length;
    }

    @HotPath
    MappedFile file(int index) {
        return files[index];
    }

    @HotPath
    long origin(int index, int array) {
        return origins[2 * index + array];
    }

    /** Returns the size of the files that must be created to hold a total number of entries. */
    @HotPath
    long newFileBytes(long entries) {
        return Math.max(0, layout.totalBytes(layout.fileCount(entries)) - layout.totalBytes(files.length));
    }

    /** Creates the next file, or fails with {@code BUDGET_EXCEEDED} or {@code DISK_FULL} and leaves nothing behind. */
    void createNext() {
        Path path = directory.resolve(layout.fileName(files.length));
        long bytes = layout.fileBytes(files.length);
        budget.reserve(path, bytes);
        MappedFile file = null;
        try {
            file = MappedFile.create(path, bytes);
            file.write(FileHeader.encode(layout, files.length), 0);
            add(file);
        } catch (RuntimeException e) {
            budget.release(bytes);
            if (file != null) {
                file.close();
            }
            IoUtil.delete(path.toFile(), true);
            throw e;
        }
    }

    private void add(MappedFile file) {
        int index = files.length;
        // A search needs a few scattered values. By default, each fault would read hundreds of their neighbors.
        if (layout.holdsValues()) {
            NativeMemory.advise(file.address(), file.bytes(), NativeMemory.Advice.RANDOM);
        }
        long[] grownOrigins = Arrays.copyOf(origins, 2 * (index + 1));
        for (int array = 0; array < 2; array++) {
            grownOrigins[2 * index + array] =
                    file.address() + layout.offset(index, array) - layout.firstEntry(index) * layout.width(array);
        }
        MappedFile[] grown = Arrays.copyOf(files, index + 1);
        grown[index] = file;
        origins = grownOrigins;
        files = grown;
        // Only the last file of a large series is written often enough to need a descriptor.
        if (index > 0) {
            grown[index - 1].releaseDescriptor();
        }
        if (file.bytes() < MappedFile.HUGE_PAGE_BYTES) {
            file.releaseDescriptor();
        }
    }

    @Override
    public void close() {
        for (MappedFile file : files) {
            file.close();
        }
    }
}
