package io.grape.client.internal.call;

import io.grape.client.collection.UpdateException.Part;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.client.internal.routing.Splitter;
import io.grape.client.internal.routing.Write;
import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.UpdateDecoder;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.log.BatchHeap;
import io.grape.model.log.UpdateBatches;
import io.grape.model.strict.SourceRequest;
import io.grape.model.strict.StrictRules;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.model.update.UpdateCost;
import io.grape.model.update.Updates;
import io.grape.model.update.WriteFilters;
import io.grape.model.update.WriteVectors;
import io.grape.shards.ShardTable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The operations of one update. They stay whole if they {@linkplain #sharesOneGroup share a group} and fit a log entry.
 * Otherwise they are divided by their size as an {@code Update}. Only then does each part get its message, so what is atomic
 * does not depend on that choice.
 *
 * @param scope the shards to which operations by filter apply
 */
public record UpdateWrite(CollectionInfo collection, List<Update> operations, BitSet scope) implements Write {
    private static final int MAX_OPERATION_BYTES = MessageLimits.MAX_ENTRY_BYTES - Splitter.ENVELOPE_BYTES;

    /** A part that is not encoded yet. */
    private static final class Draft {
        final BitSet shards = new BitSet();
        final List<Update> operations = new ArrayList<>();
        long bytes;

        void add(List<Update> added, BitSet addedShards, long addedBytes) {
            operations.addAll(added);
            shards.or(addedShards);
            bytes += addedBytes;
        }
    }

    /** Returns a write to all shards, or throws {@link GrapeException} if an operation does not fit the schema. */
    public static UpdateWrite of(CollectionInfo collection, List<Update> operations, ShardTable table) {
        for (Update operation : operations) {
            Updates.checkSharding(operation, collection.schema());
            Updates.checkVectors(operation, collection.schema());
            WriteVectors.check(operation, collection.schema());
            WriteFilters.check(operation, collection.schema(), null);
        }
        UpdateCost.check(operations);
        BitSet allShards = new BitSet();
        allShards.set(0, table.shardCount());
        return new UpdateWrite(collection, operations, allShards);
    }

    @Override
    public List<Part> split(Splitter splitter) {
        boolean mustBeAtomic = splitter.router().requiresAtomicWrites();
        if (sharesOneGroup(splitter)) {
            long bytes = UpdateBatches.sizeWithin(operations, splitter.entryBytes());
            if (bytes <= splitter.entryBytes()) {
                return whole(splitter, bytes);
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
        List<Part> parts = inParts(splitter);
        checkWriteRate(parts);
        return parts;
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
        return operations.stream().noneMatch(UpdateWrite::concernsAllShards)
                && ids.distinct().limit(2).count() <= 1;
    }

    /** Returns one part, or none if no operation selects a point. A leader that cannot afford it rejects all of it. */
    private List<Part> whole(Splitter splitter, long bytes) {
        Draft draft = new Draft();
        draft.bytes = bytes;
        int group = 0;
        for (Update operation : operations) {
            for (Splitter.Slice slice : owners(operation, splitter)) {
                draft.add(List.of(operation), slice.shards(), 0);
                group = slice.groupId();
            }
        }
        return draft.operations.isEmpty() ? List.of() : List.of(encode(group, draft, splitter));
    }

    private static boolean concernsAllShards(Update operation) {
        return Updates.filter(operation) != null && Updates.shardKeys(operation) == null;
    }

    private List<Splitter.Slice> owners(Update operation, Splitter splitter) {
        return concernsAllShards(operation)
                ? splitter.byShard(scope)
                : splitter.byOwner(collection.id(), KeyedWrites.routingIds(operation));
    }

    private List<Part> inParts(Splitter splitter) {
        Map<Integer, List<Draft>> drafts = new TreeMap<>();
        operations.forEach(operation -> divide(operation, splitter, drafts));
        List<Part> parts = new ArrayList<>();
        drafts.forEach((group, owned) -> {
            // Small parts replicate more smoothly, but operations that are sent together usually depend on each other.
            Part whole = operations.size() > 1 && owned.size() > 1 ? tryJoin(group, owned, splitter) : null;
            if (whole != null) {
                parts.add(whole);
            } else {
                owned.forEach(draft -> parts.add(encode(group, draft, splitter)));
            }
        });
        return parts;
    }

    private void divide(Update operation, Splitter splitter, Map<Integer, List<Draft>> drafts) {
        List<PointId> ids = Updates.ids(operation);
        boolean isDivisible = ids.size() > 1;
        List<Splitter.Slice> slices;
        if (isDivisible) {
            List<Point> points = Updates.points(operation);
            IntUnaryOperator bytesAt = points.isEmpty()
                    ? i -> UpdateBatches.maxSize(ids.get(i))
                    : i -> UpdateBatches.maxSize(points.get(i));
            slices = splitter.byPoint(collection.id(), KeyedWrites.routingIds(operation), bytesAt, Integer.MAX_VALUE);
        } else {
            slices = owners(operation, splitter);
        }
        // Every slice repeats a shared payload or condition, so only the rest was worth dividing.
        long sharedBytes = UpdateBatches.maxSize(isDivisible ? Updates.subset(operation, List.of()) : operation);
        for (Splitter.Slice slice : slices) {
            long bytes = sharedBytes + slice.bytes();
            List<Draft> owned = drafts.computeIfAbsent(slice.groupId(), group -> new ArrayList<>());
            if (owned.isEmpty() || owned.getLast().bytes + bytes > splitter.partBytes()) {
                owned.add(new Draft());
            }
            Update share = isDivisible ? Updates.subset(operation, slice.positions()) : operation;
            owned.getLast().add(List.of(share), slice.shards(), bytes);
        }
    }

    /** Returns a group's drafts as one part, or null unless every leader would admit that as a log entry. */
    private @Nullable Part tryJoin(int group, List<Draft> drafts, Splitter splitter) {
        Draft whole = new Draft();
        drafts.forEach(draft -> whole.add(draft.operations, draft.shards, draft.bytes));
        if (whole.bytes > splitter.entryBytes()) {
            return null;
        }
        Part part = encode(group, whole, splitter);
        UpdateDecoder update = part.request().view().decode(new UpdateDecoder());
        update.skipShards();
        int bodyOffset = update.limit() + UpdateDecoder.operationsHeaderLength();
        try {
            long decodedBytes = BatchHeap.estimate(
                    update.buffer().byteArray(), bodyOffset, update.operationsLength(), BatchHeap.MIN_SHARE_BYTES);
            return decodedBytes + UpdateCost.check(whole.operations) <= BatchHeap.MIN_SHARE_BYTES ? part : null;
        } catch (GrapeException tooExpensive) {
            return null;
        }
    }

    private Part encode(int group, Draft draft, Splitter splitter) {
        RequestRouter router = splitter.router();
        UpdateWrite contents = new UpdateWrite(collection, List.copyOf(draft.operations), draft.shards);
ClientRequest request = new MessageChoice(router, collection).plainWrite(draft.operations, draft.bytes);
if (request == null) {
            request = contents.toUpdate(router, draft.bytes);
        }
        return new Part(request.toGroup(group), draft.shards, contents);
    }




    /**
     * Encodes all operations, which take at most {@code bytes}, as one {@code Update}.
     *
     * @throws GrapeException if a payload is invalid, or with {@code MESSAGE_TOO_LARGE} if they exceed a log entry
     */
    public ClientRequest toUpdate(RequestRouter router, long bytes) {
        operations.forEach(Updates::checkPayloads);
        if (bytes > MAX_OPERATION_BYTES) {
            List<PointId> ids = Updates.ids(operations.getFirst());
            throw new GrapeException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "the operation " + (ids.isEmpty() ? "by filter" : "on point " + ids.getFirst()) + " is " + bytes
                            + " bytes long, but the maximum is " + MAX_OPERATION_BYTES
                            + "; make its vectors, payload or filter smaller");
        }
        return router.request().update(collection, scope, operations, (int) bytes);
    }
}
