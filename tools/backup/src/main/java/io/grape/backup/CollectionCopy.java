package io.grape.backup;

import static io.grape.backup.CollectionSnapshot.PAGE_BYTES;

import io.grape.client.ClusterSnapshot;
import io.grape.client.GrapeClient;
import io.grape.client.PastCollection;
import io.grape.client.Retries;
import io.grape.client.RowTransfer;
import io.grape.client.RowTransfer.Page;
import io.grape.client.collection.CollectionInfo;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.ModelException;
import io.grape.model.filter.Filter;
import io.grape.model.key.ShardKey;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.Names;
import java.time.Instant;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies one instant of a collection, with its schema but not its aliases, to a new collection that receives its name
 * only when it is complete. Thread-safe.
 *
 * @param client a client whose admin key covers both collections
 * @param shardKeys the keys to copy, even those without a selected point; empty for all
 * @param filter selects the points
 * @param time the earlier time to copy, or null for now
 */
public record CollectionCopy(
        GrapeClient client,
        List<ShardKey> shardKeys,
        Filter filter,
        @Nullable Instant time) {
    private static final Retries RETRIES = Retries.DEFAULT;

    /**
     * Runs the copy, and returns its number of points. It starts again if a node loses the pinned state.
     *
     * @param progress receives the number of points copied so far, and stops the copy by throwing an exception
     * @throws GrapeException with {@code COLLECTION_EXISTS} if the target's name is in use, or if the cluster fails
     */
    public long run(CollectionInfo source, String target, LongConsumer progress) {
        Names.checkCollection(target);
        if (Names.isStaging(source.name()) || Names.isStaging(target)) {
            throw ModelException.badRequest(
                    Names.STAGING_PREFIX + "* names an unfinished copy or restore; choose another source or target");
        }
        RETRIES.get(() -> client.findCollection(target)).ifPresent(owner -> {
            String kind = owner.name().equals(target) ? "a collection" : "an alias of '" + owner.name() + "'";
            throw new GrapeException(
                    ErrorCode.COLLECTION_EXISTS, "'" + target + "' is already " + kind + "; choose another target");
        });
        if (time != null) {
            PastCollection past = client.bulk().atTime(source, time);
            return copy(past.info(), past.rows(), target, progress);
        }
        return RETRIES.repeatOn(code -> code == ErrorCode.COMPACTED, () -> {
            try (ClusterSnapshot state = RETRIES.get(client.bulk()::snapshot)) {
                CollectionInfo pinned = state.collection(source);
                return copy(pinned, state.rows(pinned), target, progress);
            }
        });
    }

    private long copy(CollectionInfo source, RowTransfer rows, String target, LongConsumer progress) {
        RowFilter condition = new RowFilter(filter, source.schema());
        Stream<Page> pages = filter.isAll() ? read(rows) : read(rows).map(page -> select(page, condition));
        CollectionDefinition definition = source.definition().name(target).aliases(List.of());
        boolean isScoped = KeyScope.denial(client, RETRIES).isPresent();
        return new Restorer(client, _ -> List.of(), "", isScoped, false, BackupListener.NONE, RETRIES)
                .restore(definition, pages, progress);
    }

    private Stream<Page> read(RowTransfer rows) {
        return shardKeys.isEmpty()
                ? rows.pages(RowTransfer.UNBOUNDED, RowTransfer.UNBOUNDED, PAGE_BYTES, RETRIES)
                : shardKeys.stream().distinct().flatMap(key -> rows.pages(key, PAGE_BYTES, RETRIES));
    }

    private static Page select(Page page, RowFilter condition) {
        return new Page(
                page.rows().stream()
                        .filter(row -> DecodedRow.isKeyRecord(row) || condition.test(row))
                        .toList(),
                page.until());
    }
}
