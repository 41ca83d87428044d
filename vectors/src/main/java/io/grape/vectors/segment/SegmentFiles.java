package io.grape.vectors.segment;

import io.grape.platform.HotPath;
import java.nio.file.Path;
import java.util.Arrays;
import org.agrona.IoUtil;

/** The mapped files of one {@link SegmentLayout}. Single writer; readers must hold a pin. */
final class SegmentFiles implements AutoCloseable {
    private final Path directory;
    private final SegmentLayout layout;
    private final DiskBudget budget;
    private volatile MappedFile[] files = {};
    private volatile long[] addresses = {};

    SegmentFiles(Path directory, SegmentLayout layout, DiskBudget budget) {
        this.directory = directory;
        this.layout = layout;
        this.budget = budget;
    }

    /** Maps the existing files that hold the given number of entries. */
    void open(long entries) {
        while (files.length < layout.fileCount(entries)) {
            add(MappedFile.open(directory.resolve(layout.fileName(files.length)), layout.fileBytes()));
            budget.reserveUnchecked(layout.fileBytes());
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
    long address(int index) {
        return addresses[index];
    }

    /** Returns the size of the files that must be created to hold a total number of entries. */
    @HotPath
    long newFileBytes(long entries) {
        return Math.max(0, layout.fileCount(entries) - files.length) * layout.fileBytes();
    }

    /** Creates the next file, or fails with {@code BUDGET_EXCEEDED} or {@code DISK_FULL} and leaves nothing behind. */
    void createNext() {
        Path path = directory.resolve(layout.fileName(files.length));
        budget.reserve(path, layout.fileBytes());
        MappedFile file = null;
        try {
            file = MappedFile.create(path, layout.fileBytes());
            file.write(FileHeader.encode(layout, files.length), 0);
            add(file);
        } catch (RuntimeException e) {
            budget.release(layout.fileBytes());
            if (file != null) {
                file.close();
            }
            IoUtil.delete(path.toFile(), true);
            throw e;
        }
    }

    private void add(MappedFile file) {
        MappedFile[] grown = Arrays.copyOf(files, files.length + 1);
        grown[grown.length - 1] = file;
        addresses = Arrays.stream(grown).mapToLong(MappedFile::address).toArray();
        files = grown;
    }

    @Override
    public void close() {
        for (MappedFile file : files) {
            file.close();
        }
    }
}
