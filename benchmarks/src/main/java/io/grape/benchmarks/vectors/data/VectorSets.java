package io.grape.benchmarks.vectors.data;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.ingest.gvec.VectorFile;
import io.grape.vectors.graph.GraphConfig;
import io.grape.vectors.model.Metric;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Prepares benchmark datasets and caches them in the work directory. */
public final class VectorSets {
    /** The real datasets supported by {@link #prepare}. */
    public static final List<String> NAMES = List.of(
            "glove-100",
            "glove-100-dot",
            "minilm-384",
            "minilm-384-questions",
            "mpnet-768",
            "mpnet-768-questions",
            "mnist-784");

    static final int QUERIES = 1_000;

    private static final int RANDOM_CENTROIDS = 1_000;
    private static final int LATENT_ROWS = 1_000_000;

    /** No graph is built for fewer rows than this. */
    private static final int MIN_ROWS = GraphConfig.of(1).trainingRows();

    private static final int GLOVE_HELD_OUT = 10_000;
    private static final int GLOVE_DIMENSION = 100;
    private static final int IMAGE_DIMENSION = 784;
    private static final int TEXT_WORDS = 30;
    private static final int VOCABULARY = 50_000;
    private static final long SEED = 5;

    private VectorSets() {}

    private interface Source {
        void read(int row, float[] target);
    }

    /**
     * Returns a dataset, preparing it from its source files if necessary.
     *
     * @param dataDir download directory of {@code bin/fetch-data}
     * @param workDir directory for prepared datasets and indexes
     * @param maxRows maximum number of rows, taken from the start of a fixed random order
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the name is unknown or there are too few rows
     * @throws NoSuchFileException if a source file is missing; the message names the command that creates it
     * @throws IOException if files cannot be read or written
     */
    public static VectorSet prepare(String name, Path dataDir, Path workDir, int maxRows) throws IOException {
        for (HardShape shape : HardShape.values()) {
            if (shape.setName().equals(name)) {
                return hardShape(shape, workDir, Math.min(maxRows, HardShape.ROWS));
            }
        }
        return switch (name) {
            case "glove-100", "glove-100-dot" ->
                glove(name, require(dataDir.resolve("glove.gvec"), "bin/fetch-data"), workDir, maxRows);
            case "minilm-384", "minilm-384-questions" -> glosses(name, GlossModel.MINILM, workDir, maxRows);
            case "mpnet-768", "mpnet-768-questions" -> glosses(name, GlossModel.MPNET, workDir, maxRows);
            case "mnist-784" ->
                images(
                        name,
                        require(dataDir.resolve("mnist-train.gvec"), "bin/fetch-data"),
                        require(dataDir.resolve("mnist-test.gvec"), "bin/fetch-data"),
                        workDir,
                        maxRows);
            default -> {
                if (!name.matches("(random|latent)-[1-9][0-9]{0,3}")) {
                    throw new GrapeException(
                            ErrorCode.INVALID_CONFIGURATION,
                            "unknown dataset " + name + "; expected one of " + NAMES + ", "
                                    + Arrays.stream(HardShape.values())
                                            .map(HardShape::setName)
                                            .toList() + ", random-DIMENSION or latent-DIMENSION");
                }
                int dimension = Integer.parseInt(name.substring(name.indexOf('-') + 1));
                yield name.startsWith("random")
                        ? random(name, dimension, workDir, maxRows)
                        : latent(name, dimension, workDir, Math.min(maxRows, LATENT_ROWS));
            }
        };
    }

    /** Returns a text for each row: the gloss that was embedded, or for other datasets words that follow Zipf's law. */
    public static List<String> texts(VectorSet set, Path workDir) throws IOException {
        if (Stream.of(GlossModel.values()).anyMatch(model -> set.name().startsWith(model.setName()))) {
            return GlossEmbedding.glosses(workDir).subList(QUERIES, QUERIES + set.rows());
        }
        return IntStream.range(0, set.rows())
                .mapToObj(row -> syntheticText(row, TEXT_WORDS))
                .toList();
    }

    /** Returns words that depend only on the seed. Their log-uniform ranks follow Zipf's law. */
    public static String syntheticText(long seed, int words) {
        return new SplittableRandom(seed)
                .doubles(words)
                .mapToObj(exponent -> "w" + (int) Math.pow(VOCABULARY, exponent))
                .collect(Collectors.joining(" "));
    }

    private static VectorSet hardShape(HardShape shape, Path workDir, int rows) throws IOException {
        return write(
                describe(shape.setName(), shape.dimension(), shape.metric(), rows, workDir),
                (row, target) -> System.arraycopy(shape.row(row, rows), 0, target, 0, target.length),
                (row, target) -> System.arraycopy(shape.query(row), 0, target, 0, target.length));
    }

    /** Generates seeded Gaussian clusters around 1,000 centroids, for machines without the real datasets. */
    private static VectorSet random(String name, int dimension, Path workDir, int rows) throws IOException {
        SplittableRandom seeds = new SplittableRandom(SEED);
        float[][] centroids = new float[RANDOM_CENTROIDS][dimension];
        for (float[] centroid : centroids) {
            for (int i = 0; i < dimension; i++) {
                centroid[i] = (float) seeds.nextGaussian();
            }
        }
        Source source = (row, target) -> {
            SplittableRandom rowRandom = new SplittableRandom(SEED + row);
            float[] centroid = centroids[rowRandom.nextInt(RANDOM_CENTROIDS)];
            for (int i = 0; i < dimension; i++) {
                target[i] = centroid[i] + (float) rowRandom.nextGaussian() / 2;
            }
        };
        return write(
                describe(name, dimension, Metric.COSINE, rows, workDir),
                source,
                (row, target) -> source.read(Integer.MAX_VALUE - row, target));
    }

    private static VectorSet latent(String name, int dimension, Path workDir, int rows) throws IOException {
        LatentVectors vectors = new LatentVectors(dimension);
        return write(
                describe(name, dimension, Metric.COSINE, rows, workDir),
                vectors::read,
                (row, target) -> vectors.read(-1L - row, target));
    }

    private static Path require(Path file, String command) throws NoSuchFileException {
        if (!Files.exists(file)) {
            throw new NoSuchFileException(file.toString(), null, "run " + command + " first");
        }
        return file;
    }

    private static VectorSet glove(String name, Path file, Path workDir, int maxRows) throws IOException {
        try (VectorFile words = VectorFile.open(file)) {
            int[] order = shuffled(words.count());
            int rows = Math.min(maxRows, words.count() - GLOVE_HELD_OUT);
            // The norms of raw GloVe vectors vary severalfold, so dot product and cosine rank them differently.
            Metric metric = name.endsWith("-dot") ? Metric.DOT : Metric.COSINE;
            VectorSet set = describe(name, GLOVE_DIMENSION, metric, rows, workDir);
            Source queries = (row, target) -> words.vector(order[row], target);
            Source base = (row, target) -> words.vector(order[GLOVE_HELD_OUT + row], target);
            return write(set, base, queries);
        }
    }

    private static VectorSet glosses(String name, GlossModel model, Path workDir, int maxRows) throws IOException {
        FloatRows glosses = FloatRows.map(require(model.glossFile(workDir), model.command()), model.dimension());
        int rows = Math.min(maxRows, glosses.count() - QUERIES);
        VectorSet set = describe(model.setName(), model.dimension(), Metric.COSINE, rows, workDir);
        FloatRows queries = name.endsWith(VectorSet.QUESTIONS)
                ? FloatRows.map(require(model.questionFile(workDir), model.command()), model.dimension())
                : glosses;
        return write(
                new VectorSet(name, set.dimension(), set.metric(), rows, set.queries(), set.directory()),
                (row, target) -> glosses.read(QUERIES + row, target),
                queries::read);
    }

    private static VectorSet images(String name, Path train, Path test, Path workDir, int maxRows) throws IOException {
        try (VectorFile images = VectorFile.open(train);
                VectorFile testImages = VectorFile.open(test)) {
            int[] order = shuffled(images.count());
            VectorSet set =
                    describe(name, IMAGE_DIMENSION, Metric.EUCLIDEAN, Math.min(maxRows, images.count()), workDir);
            return write(set, (row, target) -> images.vector(order[row], target), testImages::vector);
        }
    }

    private static VectorSet describe(String name, int dimension, Metric metric, int rows, Path workDir) {
        if (rows < MIN_ROWS) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    name + " has " + rows + " rows; at least " + MIN_ROWS + " are needed");
        }
        return new VectorSet(
                name, dimension, metric, rows, Math.min(rows, QUERIES), workDir.resolve(name + "-" + rows));
    }

    private static VectorSet write(VectorSet set, Source base, Source queries) throws IOException {
        // The ground truth is written last, so its presence implies that the other files are complete.
        if (!Files.exists(set.groundTruthFile())) {
            Files.createDirectories(set.directory());
            writeRows(set, set.baseFile(), base, set.rows());
            writeRows(set, set.queryFile(), queries, set.queries());
            GroundTruth.write(set);
        }
        return set;
    }

    private static void writeRows(VectorSet set, Path file, Source source, int count) throws IOException {
        float[] vector = new float[set.dimension()];
        ByteBuffer bytes = ByteBuffer.allocate(vector.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file), 1 << 20)) {
            for (int row = 0; row < count; row++) {
                source.read(row, vector);
                if (set.metric() == Metric.COSINE) {
                    normalise(vector);
                }
                bytes.asFloatBuffer().put(vector);
                out.write(bytes.array());
            }
        }
    }

    private static void normalise(float[] vector) {
        double squared = 0;
        for (float component : vector) {
            squared += (double) component * component;
        }
        float scale = squared > 0 ? (float) (1 / Math.sqrt(squared)) : 0;
        for (int i = 0; i < vector.length; i++) {
            vector[i] *= scale;
        }
    }

    private static int[] shuffled(int count) {
        int[] order = new int[count];
        SplittableRandom random = new SplittableRandom(SEED);
        for (int i = 0; i < count; i++) {
            int other = random.nextInt(i + 1);
            order[i] = order[other];
            order[other] = i;
        }
        return order;
    }
}
