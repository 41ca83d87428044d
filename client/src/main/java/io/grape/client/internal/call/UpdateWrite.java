package io.grape.client.internal.call;

import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.UpdateException.Part;
import io.grape.client.internal.routing.Splitter;
import io.grape.client.internal.routing.Write;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.PointId;
import io.grape.model.log.UpdateBatches;
import io.grape.model.strict.SourceRequest;
import io.grape.model.strict.StrictRules;
import io.grape.model.update.Update;
import io.grape.model.update.UpdateCost;
import io.grape.model.update.Updates;
import io.grape.model.update.WriteExpiry;
import io.grape.model.update.WriteFilters;
import io.grape.model.update.WriteVectors;
import io.grape.shards.ShardTable;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The operations of one update. They stay whole if they {@linkplain #sharesOneGroup share a group} and fit a log entry.
 * Otherwise {@link UpdateDivider} divides them, unless the caller requires atomicity.
 *
 * @param scope the shards to which operations by filter apply
 */
public record UpdateWrite(CollectionInfo collection, List<Update> operations, BitSet scope) implements Write {

    /** Returns a write to all shards, or throws {@link GrapeException} if an operation does not fit the schema. */
    public static UpdateWrite of(CollectionInfo collection, List<Update> operations, ShardTable table) {
        for (Update operation : operations) {
            Updates.checkSharding(operation, collection.schema());
            Updates.checkVectors(operation, collection.schema());
            WriteVectors.check(operation, collection.schema());
            WriteExpiry.check(operation, collection.schema());
            WriteFilters.check(operation, collection.schema(), null);
        }
        UpdateCost.check(operations);
        BitSet allShards = new BitSet();
        allShards.set(0, table.shardCount());
        return new UpdateWrite(
                collection, operations.stream().map(Updates::withoutRepeatedIds).toList(), allShards);
    }

    @Override
    public List<Part> split(Splitter splitter) {
        boolean mustBeAtomic = splitter.router().requiresAtomicWrites();
        if (sharesOneGroup(splitter)) {
            long bytes = UpdateBatches.sizeWithin(operations, splitter.entryBytes());
            if (bytes <= splitter.entryBytes()) {
                return new UpdateDivider(this, splitter).whole(bytes);
            }
            if (mustBeAtomic) {
                throw new GrapeException(
                        ErrorCode.MESSAGE_TOO_LARGE,
                        "the update cannot be atomic, because it needs at least " + bytes
                                + " bytes, but a log entry holds " + splitter.entryBytes()
                                + "; nothing was written, so send fewer points or omit the atomic option");
            }
        } else if (mustBeAtomic) {
            throw new GrapeException(
                    ErrorCode.BAD_REQUEST,
                    "the update cannot be atomic, because the cluster has several data groups, and it concerns neither"
                            + " one point nor one shard key; nothing was written, so keep these points under one"
                            + " shard key or omit the atomic option");
        }
        List<Part> parts = new UpdateDivider(this, splitter).inParts();
        checkWriteRate(parts);
        return parts;
    }

    @Override
    public @Nullable Write keyCreation() {
        List<Update> creations = operations.stream()
                .filter(Updates::mayInsert)
                .flatMap(operation -> Stream.ofNullable(Updates.onlyShardKey(operation)))
                .distinct()
                .<Update>map(Update.KeyChange.CREATE_IF_ABSENT::shardKey)
                .toList();
        return creations.isEmpty() ? null : new UpdateWrite(collection, creations, scope);
    }

    /** A leader would always reject a part that exceeds its bucket, but only after other parts were applied. */
    private void checkWriteRate(List<Part> parts) {
        StrictRules strict = StrictRules.of(collection.schema(), SourceRequest.NONE);
        if (strict != null) {
            parts.forEach(part -> strict.checkFitsWriteRate(part.contents().operations()));
        }
    }

    /** Returns whether the points are certain to be in one group, and not only by the chance of their hashes. */
    private boolean sharesOneGroup(Splitter splitter) {
        return splitter.hasOneGroup() || hasOneRoutingKey();
    }

    private boolean hasOneRoutingKey() {
        Stream<PointId> ids = operations.stream().flatMap(operation -> KeyedWrites.routingIds(operation).stream());
        return operations.stream().noneMatch(UpdateDivider::concernsAllShards)
                && ids.distinct().limit(2).count() <= 1;
    }
}
