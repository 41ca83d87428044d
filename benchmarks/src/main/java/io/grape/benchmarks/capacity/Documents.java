package io.grape.benchmarks.capacity;

import io.grape.benchmarks.harness.BenchCollection;
import io.grape.benchmarks.harness.Points;
import io.grape.benchmarks.vectors.data.LatentVectors;
import io.grape.model.Point;
import io.grape.model.filter.Filter;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/** Generates points like those of a retrieval application. A point depends only on its id. Thread-safe. */
final class Documents {
    /** One point in this many gets another vector when it is revised. */
    static final int REVISED_INTERVAL = 10;

    private static final int VOCABULARY = 50_000;
    private static final int SOURCES = 4;
    private static final int TOPICS = 10;
    private static final int OWNERS = 200;
    private static final int CHUNKS_PER_FILE = 20;

    private final int dimension;
    private final int textChars;
    private final boolean isRevised;
    private final LatentVectors vectors;

    /** A subset of the points, defined by one payload field. */
    enum Subset {
        /** Every point. */
        ALL("", ""),
        /** One point in 200. */
        OWNER("owner", "user-7"),
        /** One point in 10. */
        TOPIC("topic", "topic-3"),
        /** One point in 4. */
        SOURCE("source", "source-0"),
        /** The points that remain when {@link #SOURCE} has been deleted. */
        REMAINING("", "");

        final String field;
        final String value;

        Subset(String field, String value) {
            this.field = field;
            this.value = value;
        }

        boolean contains(Point point) {
            if (this == REMAINING) {
                return !SOURCE.contains(point);
            }
            return this == ALL || point.payload().get(field).asString().equals(value);
        }

        Filter filter() {
            return field.isEmpty() ? Filter.all() : Filter.field(field).eq(value);
        }
    }

    Documents(int dimension, int textChars, boolean isRevised) {
        this.dimension = dimension;
        this.textChars = textChars;
        this.isRevised = isRevised;
        this.vectors = new LatentVectors(dimension);
    }

    int dimension() {
        return dimension;
    }

    /** Returns one batch of a load of {@code count} points. */
    List<Point> batch(long number, long count) {
        long first = number * BenchCollection.BATCH_POINTS;
        return LongStream.range(first, Math.min(count, first + BenchCollection.BATCH_POINTS))
                .mapToObj(this::point)
                .toList();
    }

    static boolean changesOnRevision(long id) {
        return id % REVISED_INTERVAL == 0;
    }

    Point point(long id) {
        return Point.of(id, vector(isRevised && changesOnRevision(id) ? Long.MAX_VALUE - id : id))
                .payload(Points.payload(id)
                        .put("source", "source-" + id % SOURCES)
                        .put("topic", "topic-" + id / SOURCES % TOPICS)
                        .put("owner", "user-" + id / CHUNKS_PER_FILE % OWNERS)
                        .put("text", text(id)));
    }

    /** Returns a vector that no point has. */
    float[] query(long number) {
        return vector(-1 - number);
    }

    private float[] vector(long row) {
        float[] vector = new float[dimension];
        vectors.read(row, vector);
        return vector;
    }

    /** The frequencies of the words follow Zipf's law. */
    private String text(long id) {
        SplittableRandom random = new SplittableRandom(id);
        StringBuilder text = new StringBuilder();
        while (text.length() < textChars) {
            text.append("word")
                    .append((int) Math.pow(VOCABULARY, random.nextDouble()))
                    .append(' ');
        }
        return text.toString();
    }
}
