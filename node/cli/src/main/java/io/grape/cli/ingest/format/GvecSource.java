package io.grape.cli.ingest.format;

import io.grape.cli.demo.data.VectorFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Reads Grape's {@code .gvec} files, using each label as the payload. The entire file is validated on open. */
final class GvecSource implements RowSource {
    private final VectorFile file;
    private final float[] vector;
    private final long firstId;
    private int row;

    GvecSource(Path path, ReadOptions options) throws IOException {
        this.file = VectorFile.open(path);
        this.vector = new float[file.dimension()];
        this.firstId = options.firstId();
    }

    @Override
    public boolean next(InputRow target) {
        if (row == file.count()) {
            return false;
        }
        target.reset(row, 0, firstId);
        file.vector(row, vector);
        for (float component : vector) {
            target.add(component);
        }
        String label = file.label(row);
        target.payload(label.isEmpty() ? null : label.getBytes(StandardCharsets.UTF_8));
        row++;
        return true;
    }

    @Override
    public void skip(long count) {
        row = (int) Math.min(file.count(), row + count);
    }

    @Override
    public double progress() {
        return row / (double) file.count();
    }

    @Override
    public void close() {
        file.close();
    }
}
