package io.grape.backup;

import io.grape.client.GrapeClient;
import io.grape.client.Retries;
import io.grape.client.RowTransfer;
import io.grape.client.bulk.EncodedRow;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.engine.filter.Expiry;
import io.grape.model.PayloadPath;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.key.StoredIds;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives a collection's points the contents that they had at an earlier time, by ordinary writes. It writes only the points that differ, so a
 * repetition finishes an interrupted one. The schema stays as it is. Thread-safe.
 *
 * @param shardKeys the keys to rewind; empty for all
 * @param filter selects the points that match it now or did then
 * @param isOnlyMissing whether to bring back deleted points, and change no other
 */
public record CollectionRewind(GrapeClient client, List<ShardKey> shardKeys, Filter filter, boolean isOnlyMissing) {
    /** Two pages are in memory, besides a batch of writes. */
    private static final int PAGE_BYTES = 4 << 20;

    /**
     * The numbers of points that a rewind has changed, or would.
     *
     * @param restored those that had been deleted
     * @param reverted those that had been changed
     * @param deleted those that were added later
     * @param expired those that it cannot bring back, because the collection's expiry field has passed in them
     * @param undoTime the time to which a second rewind undoes this one; null if nothing was written
     */
    public record Result(
            long restored,
            long reverted,
            long deleted,
            long expired,
            @Nullable Instant undoTime) {}

    /**
     * Compares the points, and writes the differences unless this is a preview.
     *
     * @param progress receives the number of points compared so far, and stops the rewind by throwing an exception
     * @throws GrapeException with {@code BAD_REQUEST} if the history lacks the time, or if the cluster fails
     */
    public Result run(CollectionInfo collection, Instant time, boolean isPreview, LongConsumer progress) {
        RewindWriter writer = new RewindWriter(client, collection, isOnlyMissing, isPreview);
        Comparison comparison = new Comparison(
                collection, client.bulk().atTime(collection, time).rowsWithoutDroppedVectors(), writer, progress);
        try {
            // A misspelt key must fail the rewind before any other is written.
            shardKeys.forEach(comparison::requireKey);
            if (shardKeys.isEmpty()) {
                comparison.compare(RowTransfer.UNBOUNDED, RowTransfer.UNBOUNDED);
            }
            shardKeys.stream()
                    .distinct()
                    .map(StoredIds::new)
                    .forEach(ids -> comparison.compare(ids.keyRecord(), ids.end()));
            writer.finish();
        } catch (GrapeException failure) {
            throw writer.undoTime() == null
                    ? failure
                    : failure.withMessage(failure.getMessage() + ". The rewind is incomplete; repeat it with the time "
                            + time + ", or undo it with " + writer.undoTime());
        }
        return new Result(
                comparison.restored, comparison.reverted, comparison.deleted, comparison.expired, writer.undoTime());
    }

    /** Merges the earlier and the present rows by id. The record of a shard key precedes its points. */
    private final class Comparison {
        private final RowTransfer past;
        private final RowTransfer present;
        private final RewindWriter writer;
        private final LongConsumer progress;
        private final Predicate<EncodedRow> isSelected;
        private final Predicate<EncodedRow> isExpired;
        private @Nullable EncodedRow missingKey;
        private long compared;
        private long restored;
        private long reverted;
        private long deleted;
        private long expired;

        Comparison(CollectionInfo collection, RowTransfer past, RewindWriter writer, LongConsumer progress) {
            this.past = past;
            this.present = client.bulk().rows(collection);
            this.writer = writer;
            this.progress = progress;
            this.isSelected = new RowFilter(filter, collection.schema());
            PayloadPath field = collection.schema().expiryField();
            this.isExpired = field == null
                    ? _ -> false
                    : new RowFilter(
                            Expiry.condition(
                                    field,
                                    client.collection(collection)
                                            .history()
                                            .until()
                                            .toEpochMilli()),
                            collection.schema());
        }

        void requireKey(ShardKey key) {
            StoredIds ids = new StoredIds(key);
            boolean isKnown = Stream.of(past, present)
                    .flatMap(
                            rows -> Retries.DEFAULT.get(() -> rows.read(ids.keyRecord(), ids.end(), 1)).rows().stream())
                    .anyMatch(row -> key.equals(row.recordedKey()));
            if (!isKnown) {
                throw new GrapeException(
                        ErrorCode.UNKNOWN_SHARD_KEY,
                        "shard key " + key
                                + " neither exists nor existed at that time; see 'grape collection shard-keys'");
            }
        }

        void compare(PointId from, PointId until) {
            Cursor earlier = new Cursor(past, from, until);
            Cursor later = new Cursor(present, from, until);
            while (earlier.peek() != null || later.peek() != null) {
                EncodedRow then = earlier.peek();
                EncodedRow now = later.peek();
                int order = then == null ? 1 : now == null ? -1 : then.id().compareTo(now.id());
                onRow(order <= 0 ? earlier.take() : null, order >= 0 ? later.take() : null);
                progress.accept(++compared);
            }
        }

        private void onRow(@Nullable EncodedRow then, @Nullable EncodedRow now) {
            if (DecodedRow.isKeyRecord(Objects.requireNonNullElse(then, now))) {
                onKey(then, now);
            } else if (then == null || now == null || !(isOnlyMissing || haveSameValues(then, now))) {
                if ((then != null && isSelected.test(then)) || (now != null && isSelected.test(now))) {
                    onDifference(then, now);
                }
            }
        }

        private void onKey(@Nullable EncodedRow then, @Nullable EncodedRow now) {
            missingKey = now == null ? then : null;
            if (filter.isAll()) {
                restoreKey();
                if (then == null && now != null && !isOnlyMissing) {
                    writer.deleteKey(Objects.requireNonNull(now.recordedKey()));
                }
            }
        }

        private void restoreKey() {
            if (missingKey != null) {
                writer.write(missingKey);
                missingKey = null;
            }
        }

        private void onDifference(@Nullable EncodedRow then, @Nullable EncodedRow now) {
            if (then != null && !isExpired.test(then)) {
                restoreKey();
                writer.write(then);
                restored += now == null ? 1 : 0;
                reverted += now == null ? 0 : 1;
            } else if (then != null) {
                expired++;
            } else if (now != null && !isOnlyMissing) {
                writer.delete(now);
                deleted++;
            }
        }
    }

    /** A point that was written again has another version, and so another digest, even if nothing else differs. */
    private static boolean haveSameValues(EncodedRow first, EncodedRow second) {
        return first.digest() == second.digest()
                || DecodedRow.of(first).values().equals(DecodedRow.of(second).values());
    }

    private static final class Cursor {
        private final Iterator<RowTransfer.Page> pages;
        private final Deque<EncodedRow> rows = new ArrayDeque<>();

        Cursor(RowTransfer source, PointId from, PointId until) {
            this.pages = source.pages(from, until, PAGE_BYTES, Retries.DEFAULT).iterator();
        }

        @Nullable
        EncodedRow peek() {
            while (rows.isEmpty() && pages.hasNext()) {
                rows.addAll(pages.next().rows());
            }
            return rows.peek();
        }

        EncodedRow take() {
            return rows.remove();
        }
    }
}
