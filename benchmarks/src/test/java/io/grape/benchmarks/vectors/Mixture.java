package io.grape.benchmarks.vectors;

import io.grape.vectors.model.Metric;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import java.util.SplittableRandom;

/** A seeded distribution of clusters with a random combination of traits that make approximate search hard. */
final class Mixture {
    private static final int[] DIMENSIONS = {2, 3, 8, 16, 24, 32, 64, 100, 128, 250, 384, 768, 1536, 3072};
    private static final int MAX_VALUES = 1_600_000;

    enum Trait {
        SORTED_BY_CLUSTER,
        UNEQUAL_CLUSTERS,
        CHANGING_SCALE,
        DRIFT,
        DOMINANT_COMPONENTS,
        DUPLICATES,
        PLACEHOLDERS,
        OUTLIERS,
        SKEWED_NORMS,
        /** All values are positive. Dot product queries are negated, so that all scores are negative. */
        POSITIVE,
        MOSTLY_DELETED,
        MOSTLY_REPLACED
    }

    final Metric metric;
    final int dimension;
    final int rows;

    private final int seed;
    private final SplittableRandom random;
    private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
    private final double[][] centers;
    /** Directions in which a cluster extends, or none if it extends in all. */
    private final double[][] basis;

    private final double radius;
    private final double finalScale;
    private final float[][] originals;

    Mixture(int seed) {
        this.seed = seed;
        random = new SplittableRandom(seed).split();
        metric = Metric.values()[seed % Metric.values().length];
        dimension = DIMENSIONS[random.nextInt(DIMENSIONS.length)];
        rows = Math.clamp(MAX_VALUES / dimension, 2_000, random.nextBoolean() ? 20_000 : 6_000);
        for (Trait trait : Trait.values()) {
            if (random.nextInt(5) == 0) {
                traits.add(trait);
            }
        }
        centers = gaussian((int) logUniform(1, 1_000));
        basis = gaussian(random.nextInt(3) == 0 ? 0 : random.nextInt(2, 24));
        radius = logUniform(0.002, 1);
        finalScale = has(Trait.CHANGING_SCALE) ? logUniform(1e-4, 1e4) : 1;
        originals = new float[(int) logUniform(1, 1_000)][];
        Arrays.setAll(originals, i -> sample(random.nextDouble()));
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    boolean hasNegativeScores() {
        return metric == Metric.DOT && has(Trait.POSITIVE);
    }

    float[] nextRow(int row) {
        if (has(Trait.PLACEHOLDERS) && random.nextInt(10) < 3) {
            return new float[dimension];
        }
        return has(Trait.DUPLICATES) && random.nextBoolean()
                ? originals[random.nextInt(originals.length)]
                : sample((double) row / rows);
    }

    float[] nextQuery() {
        float[] query = sample(random.nextDouble());
        if (hasNegativeScores()) {
            for (int i = 0; i < dimension; i++) {
                query[i] = -query[i];
            }
        }
        return query;
    }

    private float[] sample(double time) {
        double position = has(Trait.SORTED_BY_CLUSTER) ? time : random.nextDouble();
        int cluster = (int) (centers.length * Math.pow(position, has(Trait.UNEQUAL_CLUSTERS) ? 4 : 1));
        double spread = radius * (has(Trait.UNEQUAL_CLUSTERS) ? 1 << cluster % 5 : 1);
        if (has(Trait.OUTLIERS) && random.nextInt(200) == 0) {
            spread = logUniform(10, 10_000);
        }
        double scale = Math.pow(finalScale, time) * (has(Trait.SKEWED_NORMS) ? Math.exp(random.nextGaussian()) : 1);
        double[] noise = basis.length == 0 ? gaussian(1)[0] : new double[dimension];
        for (double[] direction : basis) {
            double weight = random.nextGaussian() / Math.sqrt(basis.length);
            for (int i = 0; i < dimension; i++) {
                noise[i] += weight * direction[i];
            }
        }
        float[] vector = new float[dimension];
        for (int i = 0; i < dimension; i++) {
            double value = centers[cluster][i] + spread * noise[i] + (has(Trait.DRIFT) ? 10 * (int) (3 * time) : 0);
            value *= has(Trait.DOMINANT_COMPONENTS) && i <= seed % 3 ? 50 * scale : scale;
            vector[i] = (float) (has(Trait.POSITIVE) ? Math.abs(value) : value);
        }
        return vector;
    }

    private double logUniform(double min, double max) {
        return min * Math.pow(max / min, random.nextDouble());
    }

    private double[][] gaussian(int count) {
        double[][] vectors = new double[count][dimension];
        for (double[] vector : vectors) {
            Arrays.setAll(vector, i -> random.nextGaussian());
        }
        return vectors;
    }

    @Override
    public String toString() {
        return "seed=%d %s %dx%d clusters=%d radius=%.3f rank=%d %s"
                .formatted(seed, metric, rows, dimension, centers.length, radius, basis.length, traits);
    }
}
