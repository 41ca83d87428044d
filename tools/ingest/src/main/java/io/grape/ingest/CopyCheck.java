package io.grape.ingest;

import io.grape.client.CollectionClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.ingest.remote.RemoteCollection;
import io.grape.ingest.remote.RemotePoint;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.filter.Field;
import io.grape.model.filter.Filter;
import io.grape.model.json.SchemaCodec;
import io.grape.model.key.ShardKey;
import io.grape.model.query.Hit;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Datatype;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Updates;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Compares a collection with the source from which it was copied. Not thread-safe, and used once. */
final class CopyCheck {
    private static final int SAMPLE_POINTS = 200;

    /** Allows for the duration of the comparison, and for the difference between the clocks. */
    private static final long EXPIRY_MARGIN_SECONDS = 60;

    /** Extends the margin, because a source whose strict mode forbids exact counts is counted by scrolling. */
    private static final long COUNTED_POINTS_PER_SECOND = 10_000;

    // Normalizing a vector again can change the last bits of each component.
    private static final double FLOAT32_ERROR = 1e-5;
    private static final double FLOAT16_ERROR = 2e-3;

    private final RemoteCollection source;
    private final CollectionClient copy;
    private final List<String> differences = new ArrayList<>();
    private int sampled;

    CopyCheck(RemoteCollection source, CollectionClient copy) {
        this.source = source;
        this.copy = copy;
    }

    MigrateResult run(@Nullable IngestResult copied, ProgressListener listener) {
        source.awaitVisible(listener::onNote);
        CollectionInfo info = copy.describe();
        Filter lasting = lastingPoints(info.points(), listener);
        long sourcePoints = source.count(lasting);
        long points = lasting.isAll() ? info.points() : copy.count(lasting).points();
        if (copied != null && copied.rejected() > 0) {
            differences.add(copied.rejected() + (copied.rejected() == 1 ? " point was" : " points were")
                    + " rejected; see " + copied.rejectsFile());
        }
        if (sourcePoints != points) {
            differences.add("the source has " + sourcePoints + " points, but the copy has " + points);
        }
        RemoteCollection.Description expected = source.description();
        if (!vectors(info.schema()).containsAll(vectors(expected.schema()))) {
            differences.add("the source has the vectors " + vectors(expected.schema()) + ", but the copy has "
                    + vectors(info.schema()));
        }
        requireAll("payload index", indexes(expected.schema()), indexes(info.schema()));
        requireAll(
                "alias",
                expected.aliases().stream()
                        .filter(alias -> !alias.equals(info.name()))
                        .toList(),
                info.aliases());
        Set<ShardKey> keys = info.schema().sharding() == Sharding.BY_KEY ? Set.copyOf(copy.shardKeys()) : Set.of();
        requireAll("shard key", expected.shardKeys(), keys);
        if (sourcePoints > 0 || points < info.points()) {
            // Until its own expiry is enabled, the copy must have every point that the source still has.
            Filter sampledPoints = info.schema().expiryField() == null ? Filter.all() : lasting;
            source.sample(SAMPLE_POINTS, sampledPoints, point -> check(point, keys, info.schema()));
        }
        return new MigrateResult(info.name(), copied, sourcePoints, points, sampled, List.copyOf(differences));
    }

    /** Selects the points that neither side deletes by itself before the comparison ends. */
    private Filter lastingPoints(long points, ProgressListener listener) {
        PayloadPath expiryField = source.description().schema().expiryField();
        if (expiryField == null) {
            return Filter.all();
        }
        Instant end = Instant.now()
                .truncatedTo(ChronoUnit.SECONDS)
                .plusSeconds(EXPIRY_MARGIN_SECONDS + points / COUNTED_POINTS_PER_SECOND);
        listener.onNote("The comparison does not count points that expire by " + end);
        return Filter.not(new Field(expiryField).lte(end));
    }

    private static List<String> vectors(CollectionSchema schema) {
        return schema.columns().stream()
                .map(column -> "'" + column.name() + "' "
                        + SchemaCodec.encodeVector(column.spec().options(Payloads.empty())))
                .toList();
    }

    /** Omits the parameters, because servers differ in which defaults they report. */
    private static List<String> indexes(CollectionSchema schema) {
        return schema.indexes().entrySet().stream()
                .map(index -> "'" + index.getKey() + "' of type "
                        + index.getValue().type().name().toLowerCase(Locale.ROOT))
                .toList();
    }

    private <T> void requireAll(String kind, Collection<T> expected, Collection<T> actual) {
        expected.stream()
                .filter(item -> !actual.contains(item))
                .forEach(item -> differences.add("the copy lacks the " + kind + " " + item));
    }

    private void check(RemotePoint sample, Set<ShardKey> keys, CollectionSchema schema) {
        sampled++;
        Point point = sample.point();
        ShardKey key = sample.shardKey();
        if (point == null) {
            differences.add("the copy lacks the " + sample.rejection());
            return;
        }
        RetrieveRequest request = RetrieveRequest.of(List.of(point.id())).withVectors(VectorSelector.ALL);
        CollectionClient owner = key == null ? copy : copy.withShardKey(key);
        List<Hit> found = key == null || keys.contains(key) ? owner.retrieve(request) : List.of();
        String subject = "point " + point.id() + (key == null ? "" : " of shard key " + key);
        if (found.isEmpty()) {
            differences.add("the copy lacks " + subject);
            return;
        }
        Hit hit = found.getFirst();
        if (!Payloads.value(point.payload()).equals(Payloads.value(hit.payload()))) {
            differences.add(subject + " has a different payload");
        }
        if (!point.vectors().keySet().equals(hit.vectors().keySet())
                || !point.vectors().entrySet().stream()
                        .allMatch(vector -> matches(
                                vector.getValue(),
                                hit.vectors().get(vector.getKey()),
                                schema.column(vector.getKey()).spec()))) {
            differences.add(subject + " has a different vector");
        }
    }

    /** Returns whether storing {@code original} can result in {@code stored}. */
    static boolean matches(Vector original, @Nullable Vector stored, VectorSpec spec) {
        if (original instanceof Vector.Dense(float[] first) && stored instanceof Vector.Dense(float[] second)) {
            return isClose(first, second, spec);
        }
        if (original instanceof Vector.Multi(float[][] first) && stored instanceof Vector.Multi(float[][] second)) {
            return first.length == second.length
                    && IntStream.range(0, first.length).allMatch(row -> isClose(first[row], second[row], spec));
        }
        return original.equals(stored);
    }

    private static boolean isClose(float[] original, float[] stored, VectorSpec spec) {
        if (original.length != stored.length) {
            return false;
        }
        double norm = norm(original);
        double scale = spec.metric() == Metric.COSINE && norm > 0 && norm(stored) > 0 ? norm / norm(stored) : 1;
        double squaredError = 0;
        for (int i = 0; i < original.length; i++) {
            double error = original[i] - stored[i] * scale;
            squaredError += error * error;
        }
        return Math.sqrt(squaredError)
                <= norm * (spec.datatype().stored() == Datatype.FLOAT16 ? FLOAT16_ERROR : FLOAT32_ERROR);
    }

    /** Returns the Euclidean length of a vector. */
    static double norm(float[] vector) {
        return Math.sqrt(Updates.squaredNorm(vector));
    }
}
