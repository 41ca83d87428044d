package io.grape.ingest;

import com.google.common.collect.Lists;
import io.grape.client.CollectionClient;
import io.grape.client.Retries;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.ingest.format.InputRow;
import io.grape.ingest.format.RowReader;
import io.grape.model.PointId;
import io.grape.model.key.ShardKey;
import io.grape.model.query.Hit;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.ScrollRequest;
import io.grape.model.schema.Sharding;
import io.grape.model.update.Selector;
import io.grape.platform.RowHash;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/** Deletes the points whose ids are in no row of an import. It leaves alone the shard keys that no row has. */
final class MissingPoints {
    private static final int PAGE_POINTS = 1024;

    private MissingPoints() {}

    /**
     * Reports the number of such points, deletes them, and returns it. A point whose row was rejected stays.
     *
     * @throws GrapeException if a row has no readable id, in which case nothing is deleted
     */
    static long delete(CollectionClient collection, RowReader rows, ProgressListener progress) throws IOException {
        Map<Optional<ShardKey>, List<PointId>> missing = new LinkedHashMap<>();
        readIds(rows, collection.info().schema().sharding() == Sharding.BY_KEY).forEach((key, builder) -> {
            long[] ids = builder.build().sorted().toArray();
            List<PointId> ofKey = missing.computeIfAbsent(key, _ -> new ArrayList<>());
            ScrollRequest all = ScrollRequest.all().limit(PAGE_POINTS).withPayload(PayloadSelector.NONE);
            for (Hit stored :
                    key.map(collection::withShardKey).orElse(collection).scrollAll(all)) {
                if (Arrays.binarySearch(ids, hash(stored.id())) < 0) {
                    ofKey.add(stored.id());
                }
            }
        });
        long count = missing.values().stream().mapToLong(List::size).sum();
        progress.onNote(String.format(Locale.ROOT, "Deleting %,d points that the input does not have", count));
        missing.forEach((key, ids) -> {
            CollectionClient target = key.map(collection::withShardKey).orElse(collection);
            Lists.partition(ids, PAGE_POINTS)
                    .forEach(page -> Retries.DEFAULT.run(() -> target.delete(Selector.ids(page))));
        });
        return count;
    }

    private static Map<Optional<ShardKey>, LongStream.Builder> readIds(RowReader rows, boolean hasKeys)
            throws IOException {
        Map<Optional<ShardKey>, LongStream.Builder> ids = new LinkedHashMap<>();
        for (InputRow row = new InputRow(); rows.next(row); ) {
            if (!row.hasId() || (hasKeys && row.shardKey() == null)) {
                throw new GrapeException(
                        ErrorCode.INVALID_CONFIGURATION,
                        row.file()
                                + ": the rows are imported, but no point was deleted, because it is unknown to which one row "
                                + row.number() + " belongs: " + row.reason()
                                + ". Correct that row, and repeat the command");
            }
            ids.computeIfAbsent(Optional.ofNullable(row.shardKey()), _ -> LongStream.builder())
                    .add(hash(row.id()));
        }
        return ids;
    }

    /** Halves the memory. Numeric ids never collide, and a collision of UUIDs would only keep a point. */
    private static long hash(PointId id) {
        return RowHash.mix(id.high()) + id.low();
    }
}
