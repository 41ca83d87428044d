package io.grape.cli.ingest.format;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.jhdf.HdfFile;
import io.jhdf.api.Dataset;
import io.jhdf.api.Node;
import io.jhdf.exceptions.HdfException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a two-dimensional HDF5 dataset with jHDF, in blocks of about 1 MiB.
 *
 * <p>jHDF memory-maps the file, so concurrent truncation can crash the process. It also allocates buffers from
 * unvalidated lengths, so a corrupt file can cause an {@link OutOfMemoryError}. That failed allocation has no side
 * effects and is reported as corruption.
 */
final class Hdf5Source implements RowSource {
    private static final int BLOCK_BYTES = 1 << 20;
    private static final String DEFAULT_DATASET = "train";

    private final Path path;
    private final HdfFile file;
    private final Dataset dataset;
    private final long firstId;
    private final int rows;
    private final int dimension;
    private final int blockRows;
    private Object block = new Object[0];
    private int blockStart;
    private int blockEnd;
    private int row;

    Hdf5Source(Path path, ReadOptions options) {
        this.path = path;
        this.firstId = options.firstId();
        try {
            this.file = new HdfFile(path);
        } catch (RuntimeException | OutOfMemoryError ex) {
            throw corrupt(ex);
        }
        try {
            dataset = findDataset(options.dataset());
            int[] shape = dataset.getDimensions();
            if (shape.length != 2 || shape[0] < 0 || shape[1] < 1 || shape[1] > InputRow.MAX_DIMENSION) {
                throw unsupported("unsupported dataset shape " + java.util.Arrays.toString(shape)
                        + "; expected a matrix with 1 to " + InputRow.MAX_DIMENSION + " columns");
            }
            rows = shape[0];
            dimension = shape[1];
            blockRows = Math.max(1, BLOCK_BYTES / (dimension * Double.BYTES));
            Class<?> type = dataset.getJavaType();
            if (!List.of(float.class, double.class, int.class, short.class, byte.class)
                    .contains(type)) {
                throw unsupported("unsupported element type " + type.getSimpleName()
                        + "; expected float, double, int, short or byte");
            }
        } catch (GrapeException ex) {
            file.close();
            throw ex;
        } catch (RuntimeException | OutOfMemoryError ex) {
            file.close();
            throw corrupt(ex);
        }
    }

    private Dataset findDataset(@Nullable String datasetPath) {
        if (datasetPath != null) {
            return file.getDatasetByPath(datasetPath);
        }
        Node defaultNode = file.getChildren().get(DEFAULT_DATASET);
        if (defaultNode instanceof Dataset train) {
            return train;
        }
        List<Dataset> datasets = file.getChildren().values().stream()
                .filter(Dataset.class::isInstance)
                .map(Dataset.class::cast)
                .toList();
        if (datasets.size() == 1) {
            return datasets.getFirst();
        }
        throw new GrapeException(
                ErrorCode.INVALID_CONFIGURATION,
                path + ": select a dataset with --dataset; available datasets: "
                        + datasets.stream().map(Node::getName).toList());
    }

    @Override
    public boolean next(InputRow target) {
        if (row == rows) {
            return false;
        }
        if (row >= blockEnd) {
            readBlock();
        }
        target.reset(row, 0, firstId);
        int rowInBlock = row - blockStart;
        switch (block) {
            case float[][] floats -> add(floats[rowInBlock], target);
            case double[][] doubles -> {
                for (double component : doubles[rowInBlock]) {
                    target.add((float) component);
                }
            }
            case int[][] ints -> {
                for (int component : ints[rowInBlock]) {
                    target.add(component);
                }
            }
            case short[][] shorts -> {
                for (short component : shorts[rowInBlock]) {
                    target.add(component);
                }
            }
            case byte[][] bytes -> {
                for (byte component : bytes[rowInBlock]) {
                    target.add(component);
                }
            }
            default ->
                throw unsupported("unsupported block type " + block.getClass().getSimpleName());
        }
        row++;
        return true;
    }

    private static void add(float[] components, InputRow target) {
        for (float component : components) {
            target.add(component);
        }
    }

    private void readBlock() {
        int count = Math.min(blockRows, rows - row);
        try {
            block = dataset.getData(new long[] {row, 0}, new int[] {count, dimension});
        } catch (RuntimeException | OutOfMemoryError ex) {
            throw corrupt(ex);
        }
        blockStart = row;
        blockEnd = row + count;
    }

    @Override
    public void skip(long count) {
        row = (int) Math.min(rows, row + count);
    }

    @Override
    public double progress() {
        return rows == 0 ? 1 : row / (double) rows;
    }

    @Override
    public void close() {
        file.close();
    }

    private GrapeException unsupported(String text) {
        return new GrapeException(ErrorCode.DATA_FORMAT_UNSUPPORTED, path + ": " + text);
    }

    private GrapeException corrupt(Throwable cause) {
        String kind = cause instanceof HdfException ? "" : cause.getClass().getSimpleName() + ": ";
        return new GrapeException(
                ErrorCode.DATA_CORRUPT, path + ": cannot be read as HDF5: " + kind + cause.getMessage(), cause);
    }
}
