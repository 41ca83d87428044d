package io.grape.backup;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.Retries;
import io.grape.client.bulk.EncodedRow;
import io.grape.client.collection.CollectionInfo;
import io.grape.model.Point;
import io.grape.model.filter.Filter;
import io.grape.model.key.KeyedId;
import io.grape.model.key.ShardKey;
import io.grape.model.query.Hit;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Sends the writes of a {@link CollectionRewind} in batches. Not thread-safe. */
final class RewindWriter {
    private static final int MAX_BATCH_POINTS = 1024;
    private static final int MAX_BATCH_BYTES = 2 << 20;
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Retries RETRIES = Retries.DEFAULT;

    private final GrapeClient client;
    private final CollectionInfo collection;
    private final boolean isOnlyMissing;
    private final boolean isPreview;
    private final List<EncodedRow> written = new ArrayList<>();
    private final List<EncodedRow> deleted = new ArrayList<>();
    private final List<ShardKey> deletedKeys = new ArrayList<>();
    private long batchBytes;
    private @Nullable Instant undoTime;

    RewindWriter(GrapeClient client, CollectionInfo collection, boolean isOnlyMissing, boolean isPreview) {
        this.client = client;
        this.collection = collection;
        this.isOnlyMissing = isOnlyMissing;
        this.isPreview = isPreview;
    }

    void write(EncodedRow row) {
        add(written, row);
    }

    void delete(EncodedRow row) {
        add(deleted, row);
    }

    void deleteKey(ShardKey key) {
        deletedKeys.add(key);
    }

    private void add(List<EncodedRow> batch, EncodedRow row) {
        if (!isPreview) {
            batch.add(row);
            batchBytes += row.length();
            if (batch.size() >= MAX_BATCH_POINTS || batchBytes >= MAX_BATCH_BYTES) {
                flush();
            }
        }
    }

    void finish() {
        flush();
        for (ShardKey key : isPreview ? List.<ShardKey>of() : deletedKeys) {
            begin();
            RETRIES.run(() -> {
                if (client.collection(collection).hasShardKey(key)) {
                    client.collection(collection).deleteShardKey(key);
                }
            });
        }
    }

    private void flush() {
        if (written.isEmpty() && deleted.isEmpty()) {
            return;
        }
        begin();
        // A stored row replaces its point, whereas a missing point may have been written again since it was read.
        Map<Boolean, List<EncodedRow>> byCondition = written.stream()
                .collect(Collectors.partitioningBy(row -> isOnlyMissing && !DecodedRow.isKeyRecord(row)));
        List<EncodedRow> unconditional = Objects.requireNonNull(byCondition.get(false));
        if (!unconditional.isEmpty()) {
            RETRIES.run(() -> client.bulk().rows(collection).write(unconditional));
        }
        updateByKey(
                Objects.requireNonNull(byCondition.get(true)),
                rows -> new Update.Upsert(
                        rows.stream().map(this::toPoint).toList(), Update.Mode.INSERT_ONLY, Filter.all()));
        updateByKey(
                deleted,
                rows -> new Update.Delete(
                        Selector.ids(rows.stream().map(EncodedRow::pointId).toList())));
        written.clear();
        deleted.clear();
        batchBytes = 0;
    }

    private Point toPoint(EncodedRow row) {
        Hit hit = row.toHit(collection.schema());
        return new Point(hit.id(), hit.vectors(), hit.payload());
    }

    private void updateByKey(List<EncodedRow> rows, Function<List<EncodedRow>, Update> operation) {
        CollectionClient all = client.collection(collection);
        rows.stream()
                .collect(Collectors.groupingBy(
                        row -> Optional.ofNullable(row.keyedId()).map(KeyedId::key)))
                .forEach((key, ofKey) ->
                        RETRIES.run(() -> key.map(all::withShardKey).orElse(all).update(operation.apply(ofKey))));
    }

    /** Waits for the next second, so that history has a time between all earlier writes and the first of these. */
    private void begin() {
        if (undoTime == null) {
            Instant start = now();
            while (!now().isAfter(start)) {
                LockSupport.parkNanos(POLL_INTERVAL_NS);
            }
            undoTime = start.plusSeconds(1);
        }
    }

    private Instant now() {
        return RETRIES.get(client.collection(collection)::history).until();
    }

    /** Returns the last time before the first write, or null if there has been none. */
    @Nullable
    Instant undoTime() {
        return undoTime;
    }
}
