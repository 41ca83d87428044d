package io.grape.ingest.format;

import io.grape.ingest.format.ArrayTable.NamedArray;
import io.grape.model.schema.Metric;
import io.jhdf.HdfFile;
import io.jhdf.api.Attribute;
import io.jhdf.api.Dataset;
import io.jhdf.api.Group;
import io.jhdf.api.Node;
import io.jhdf.exceptions.UnsupportedHdfException;
import java.io.IOException;
import java.lang.reflect.Array;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Reads an HDF5 dataset in blocks. jHDF maps the file, so concurrent truncation can crash the process. */
final class Hdf5Cursor implements ArrayTable.Cursor {
    private static final int BLOCK_BYTES = 8 << 20;
    private static final int MAX_VARIABLE_LENGTH_ROWS = 4096;
    private static final int MAX_DEPTH = 16;

    private final Path path;
    private final String name;
    private Object block = new Object[0];
    private long blockStart;

    private Hdf5Cursor(Path path, String name) {
        this.path = path;
        this.name = name;
    }

    static List<NamedArray> arrays(OpenFile file) throws IOException {
        Path path = file.seekablePath();
        List<NamedArray> arrays = new ArrayList<>();
        collect(path, file.own(new HdfFile(path)), 0, arrays);
        return arrays;
    }

    /** Returns the metric that a file of ann-benchmarks declares, or else cosine. */
    static Metric metric(Path path) {
        try (HdfFile file = new HdfFile(path)) {
            Attribute distance = file.getAttribute("distance");
            return switch (distance == null ? "" : String.valueOf(distance.getData())) {
                case "euclidean" -> Metric.EUCLIDEAN;
                case "dot", "ip" -> Metric.DOT;
                default -> Metric.COSINE;
            };
        }
    }

    private static void collect(Path path, Group group, int depth, List<NamedArray> arrays) {
        if (group.getAttribute("pandas_type") != null) {
            throw new UnsupportedHdfException("the HDFStore layout of pandas is not supported");
        }
        for (Node node : new TreeMap<>(group.getChildren()).values()) {
            if (node instanceof Dataset dataset) {
                String name = dataset.getPath().replaceFirst("^/", "");
                arrays.add(new NamedArray(
                        name,
                        Arrays.stream(dataset.getDimensions())
                                .asLongStream()
                                .boxed()
                                .toList(),
                        new Hdf5Cursor(path, name)));
            } else if (node instanceof Group child && depth < MAX_DEPTH) {
                collect(path, child, depth + 1, arrays);
            }
        }
    }

    @Override
    public Object read(long row) {
        if (row >= blockStart + Array.getLength(block)) {
            readBlock(row);
        }
        return plain(Array.get(block, (int) (row - blockStart)));
    }

    /** Opens the file for each block, so that the library's caches do not grow with the file. */
    private void readBlock(long row) {
        try (HdfFile file = new HdfFile(path)) {
            Dataset dataset = file.getDatasetByPath(name);
            if (dataset.isCompound()) {
                throw new UnsupportedHdfException("dataset '" + name + "' has a compound type, which is not supported");
            }
            int[] shape = dataset.getDimensions().clone();
            long rows = dataset.isVariableLength()
                    ? MAX_VARIABLE_LENGTH_ROWS
                    : BLOCK_BYTES / Math.max(Long.BYTES, dataset.getSizeInBytes() / shape[0]);
            long[] offset = new long[shape.length];
            offset[0] = row;
            shape[0] = Math.clamp(rows, 1, (int) (shape[0] - row));
            block = shape[0] == dataset.getDimensions()[0] ? dataset.getData() : dataset.getData(offset, shape);
            blockStart = row;
        }
    }

    private static Object plain(Object value) {
        if (value instanceof float[]
                || value instanceof double[]
                || !value.getClass().isArray()) {
            return value;
        }
        return IntStream.range(0, Array.getLength(value))
                .mapToObj(i -> plain(Array.get(value, i)))
                .toList();
    }
}
