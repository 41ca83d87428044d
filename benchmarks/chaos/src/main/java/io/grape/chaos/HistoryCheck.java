package io.grape.chaos;

import com.google.common.collect.Maps;
import io.grape.cli.demo.ClusterMonitor;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.Retries;
import io.grape.client.RowTransfer;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Point;
import io.grape.model.filter.Filter;
import io.grape.model.query.Hit;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Changes a collection at random, notes its points at each second between two rounds of changes, and compares its history with those notes.
 * A time may be missing from the history, but must then be outside the reported range. Only {@link #stop} is thread-safe.
 */
final class HistoryCheck implements Runnable {
    private static final String NAME = "history";
    private static final int IDS = 300;
    private static final int DIMENSION = 64;
    private static final int TAGS = 7;

    /** Outlasts every fault, because the model cannot follow a write with an unknown outcome. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final String EXPIRY_FIELD = "until";

    private final LocalCluster cluster;
    private final RandomGenerator random;
    private final Map<Long, Value> points = new TreeMap<>();
    private final NavigableMap<Instant, Map<Long, Value>> states = new TreeMap<>();
    private @Nullable CollectionClient collection;
    private volatile boolean isStopped;
    private int compared;
    private int unavailable;

    /** @param expiry null if the point is changed again; an expiring one is left alone, because a write may or may not find it */
    record Value(
            float component, long tag, long count, @Nullable Instant expiry) {
        Value plus(long delta) {
            return new Value(component, tag, count + delta, expiry);
        }
    }

    HistoryCheck(LocalCluster cluster, RandomGenerator random) {
        this.cluster = cluster;
        this.random = random;
    }

    @Override
    public void run() {
        try (GrapeClient client = connect()) {
            while (!isStopped) {
                try {
                    runRound(client);
                    compare(client, List.copyOf(states.keySet()).get(random.nextInt(states.size())));
                } catch (GrapeException failure) {
                    if (failure.code() == ErrorCode.DATA_CORRUPT || failure.code() == ErrorCode.INTERNAL) {
                        throw failure;
                    }
                    collection = null;
                    LockSupport.parkNanos(POLL_INTERVAL_NS);
                }
            }
        }
    }

    void stop() {
        isStopped = true;
    }

    /** Compares every time on the healed cluster, and returns the first difference. */
    Optional<String> finish() {
        try (GrapeClient client = connect()) {
            runRound(client);
            states.keySet().forEach(time -> compare(client, time));
            return Optional.empty();
        } catch (GrapeException | IllegalStateException failure) {
            return Optional.of("the last reads of history failed with " + failure);
        }
    }

    String summary() {
        return compared + " earlier times compared, " + unavailable + " unavailable";
    }

    /** Returns the number of comparisons whose time was outside the reported range. */
    int unavailable() {
        return unavailable;
    }

    /** Returns the points at each noted time. */
    NavigableMap<Instant, Map<Long, Value>> states() {
        return states;
    }

    GrapeClient connect() {
        return ClusterMonitor.connect(cluster, TIMEOUT, TIMEOUT);
    }

    /** Makes a few changes, and waits for the next second. */
    void runRound(GrapeClient client) {
        if (collection == null) {
            points.clear();
            states.clear();
            CollectionSchema schema = CollectionSchema.of(DIMENSION, Metric.DOT);
            // A new id keeps a late write of an interrupted round out of the new collection.
            client.findCollection(NAME).ifPresent(_ -> client.dropCollectionPermanently(NAME));
            CollectionClient created = client.createCollection(NAME, schema);
            created.setExpiry(EXPIRY_FIELD);
            collection = client.collection(created.info());
        }
        CollectionClient target = client.collection(collection.info());
        for (int changes = random.nextInt(1, 5); changes > 0; changes--) {
            change(target);
        }
        Instant last = target.history().until();
        while (!target.history().until().isAfter(last)) {
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
        states.put(last.plusSeconds(1), Map.copyOf(points));
    }

    private void change(CollectionClient target) {
        long tag = random.nextInt(TAGS);
        Selector tagged = Selector.where(Filter.field("tag").eq(tag));
        switch (random.nextInt(8)) {
            case 0 -> {
                target.delete(tagged);
                points.values().removeIf(value -> value.tag() == tag);
            }
            case 1, 2 -> {
                target.update(Update.increment(tagged, "count", 1));
                points.replaceAll((_, value) -> value.tag() == tag ? value.plus(1) : value);
            }
            case 3 -> {
                Instant expiry = Instant.now()
                        .plusSeconds(random.nextInt(1, 5))
                        .truncatedTo(ChronoUnit.SECONDS)
                        .plusMillis(500);
                upsert(target, Map.of(random.nextLong(IDS, 1L << 40), new Value(1, TAGS, 0, expiry)));
            }
            case 4 -> compact(target);
            default -> {
                Map<Long, Value> written = new TreeMap<>();
                // With few vectors, some writes change only the payload of their point.
                random.longs(100, 0, IDS)
                        .forEach(id -> written.put(id, new Value(random.nextInt(3), random.nextInt(TAGS), 0, null)));
                upsert(target, written);
            }
        }
    }

    private static void compact(CollectionClient target) {
        try {
            target.withTimeout(Duration.ofSeconds(2)).compact();
        } catch (GrapeException nodeIsDown) {
            // The other replicas have been compacted, and no point has changed.
        }
    }

    private void upsert(CollectionClient target, Map<Long, Value> values) {
        target.upsert(values.entrySet().stream()
                .map(entry -> toPoint(entry.getKey(), entry.getValue()))
                .toList());
        points.putAll(values);
    }

    private static Point toPoint(long id, Value value) {
        float[] vector = new float[DIMENSION];
        Arrays.fill(vector, value.component());
        Map<String, Object> payload = new HashMap<>(Map.of("tag", value.tag(), "count", value.count()));
        if (value.expiry() != null) {
            payload.put(EXPIRY_FIELD, value.expiry().toString());
        }
        return Point.of(id, vector, payload);
    }

    /** Throws {@link IllegalStateException} unless the history has the noted points at a time, or does not claim to have the time. */
    void compare(GrapeClient client, Instant time) {
        CollectionInfo info = Objects.requireNonNull(collection).info();
        Map<Long, Value> found = new TreeMap<>();
        Instant fromBefore = client.collection(info).history().from();
        try {
            client.bulk()
                    .atTime(info, time)
                    .rows()
                    .pages(RowTransfer.UNBOUNDED, RowTransfer.UNBOUNDED, 16 << 10, Retries.DEFAULT)
                    .flatMap(page -> page.rows().stream())
                    .map(row -> row.toHit(info.schema()))
                    .forEach(hit -> {
                        if (found.put(hit.id().number(), toValue(hit)) != null) {
                            throw new IllegalStateException(
                                    "the history at " + time + " has point " + hit.id() + " twice");
                        }
                    });
        } catch (GrapeException failure) {
            // A replica with the time may have been down for just the read.
            boolean isInRange = isStopped && !time.isBefore(fromBefore);
            if (failure.code() != ErrorCode.BAD_REQUEST || isInRange) {
                throw failure;
            }
            unavailable++;
            return;
        }
        Map<Long, Value> expected = unexpired(Objects.requireNonNull(states.get(time)), time);
        if (!unexpired(found, time).equals(expected)) {
            throw new IllegalStateException("the history at " + time + " differs from the model: "
                    + Maps.difference(unexpired(found, time), expected));
        }
        compared++;
    }

    private static Value toValue(Hit hit) {
        String expiry = hit.payload().path(EXPIRY_FIELD).asString("");
        return new Value(
                hit.vector()[DIMENSION - 1],
                hit.payload().path("tag").asLong(),
                hit.payload().path("count").asLong(),
                expiry.isEmpty() ? null : Instant.parse(expiry));
    }

    private static Map<Long, Value> unexpired(Map<Long, Value> values, Instant time) {
        return Maps.filterValues(
                values, value -> value.expiry() == null || value.expiry().isAfter(time));
    }
}
