package io.grape.client;

import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.PointId;
import io.grape.model.json.BatchHeap;
import io.grape.model.json.UpdateBatches;
import io.grape.model.update.Update;
import io.grape.model.update.UpdateCost;
import io.grape.model.update.Updates;
import io.grape.shards.ShardTable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Divides write operations by owning group and then by size, keeping their order. Not thread-safe. */
final class UpdateSplitter {
    /** Space for the fixed fields and the largest set of shards. */
    private static final int ENVELOPE_BYTES = 4096;

    static final int MAX_OPERATION_BYTES = MessageLimits.MAX_ENTRY_BYTES - ENVELOPE_BYTES;

    /** The contents of one {@code Update} message. */
    static final class Part {
        final BitSet shards = new BitSet();
        final List<Update> operations = new ArrayList<>();
        final List<byte[]> encoded = new ArrayList<>();
        private int bytes;

        /** Returns the number of points that will need indexing. */
        int vectorPoints() {
            return (int) operations.stream()
                    .flatMap(operation -> Updates.points(operation).stream())
                    .filter(point -> !point.vectors().isEmpty())
                    .count();
        }
    }

    private final ShardTable table;
    private final int collectionId;
    private final BitSet scope;
    private final int partBytes;
    private final Map<Integer, ArrayDeque<Part>> parts = new TreeMap<>();

    private UpdateSplitter(ShardTable table, int collectionId, BitSet scope, int maxMessageLength) {
        this.partBytes = Math.min(MessageLimits.PART_BYTES, maxMessageLength - ENVELOPE_BYTES);
        this.table = table;
        this.collectionId = collectionId;
        this.scope = scope;
    }

    /**
     * Returns the parts for each group that has any, in the order in which they must be applied.
     *
     * @param scope the shards to which operations by filter apply
     * @throws GrapeException with {@code MESSAGE_TOO_LARGE} if the work for a single point exceeds a log entry
     */
    static Map<Integer, ArrayDeque<Part>> split(
            List<Update> operations, BitSet scope, int collectionId, ShardTable table, int maxMessageLength) {
        UpdateSplitter splitter = new UpdateSplitter(table, collectionId, scope, maxMessageLength);
        operations.forEach(splitter::splitByGroup);
        // Small parts replicate more smoothly, but operations that are sent together usually depend on each other.
        if (operations.size() > 1) {
            int maxBytes = Math.min(MAX_OPERATION_BYTES, maxMessageLength - ENVELOPE_BYTES);
            splitter.parts.values().forEach(queue -> joinIfPossible(queue, maxBytes));
        }
        return splitter.parts;
    }

    /** Replaces a group's parts with one, if every leader would admit it as a log entry. */
    private static void joinIfPossible(ArrayDeque<Part> queue, int maxBytes) {
        if (queue.size() == 1 || queue.stream().mapToLong(part -> part.bytes).sum() > maxBytes) {
            return;
        }
        Part whole = new Part();
        for (Part part : queue) {
            whole.shards.or(part.shards);
            whole.operations.addAll(part.operations);
            whole.encoded.addAll(part.encoded);
            whole.bytes += part.bytes;
        }
        if (isAffordable(whole)) {
            queue.clear();
            queue.add(whole);
        }
    }

    private static boolean isAffordable(Part part) {
        try {
            long decodedBytes = BatchHeap.estimate(UpdateBatches.join(part.encoded), BatchHeap.MIN_SHARE_BYTES);
            return decodedBytes + UpdateCost.check(part.operations) <= BatchHeap.MIN_SHARE_BYTES;
        } catch (GrapeException tooExpensive) {
            return false;
        }
    }

    private void splitByGroup(Update operation) {
        if (Updates.filter(operation) != null) {
            byte[] encoded = UpdateBatches.encode(operation);
            scope.stream()
                    .boxed()
                    .collect(Collectors.groupingBy(table::groupOf))
                    .forEach((group, shards) -> append(group, operation, encoded, shards));
            return;
        }
        List<PointId> ids = Updates.ids(operation);
        IntStream.range(0, ids.size())
                .boxed()
                .collect(Collectors.groupingBy(position -> table.groupOf(shardOf(ids.get(position)))))
                .forEach((group, positions) -> splitBySize(group, Updates.subset(operation, positions)));
    }

    private void splitBySize(int group, Update operation) {
        byte[] encoded = UpdateBatches.encode(operation);
        List<PointId> ids = Updates.ids(operation);
        int pieces = 1;
        if (encoded.length > partBytes && ids.size() > 1) {
            // Every piece repeats a shared payload or condition, so only the rest is worth dividing.
            int sharedBytes = UpdateBatches.encode(Updates.subset(operation, List.of())).length;
            pieces = Math.min(ids.size(), Math.ceilDiv(encoded.length - sharedBytes, partBytes));
        }
        if (pieces == 1) {
            append(group, operation, encoded, ids.stream().map(this::shardOf).toList());
            return;
        }
        int pointsPerPiece = ids.size() / pieces;
        for (int from = 0; from < ids.size(); from += pointsPerPiece) {
            IntStream positions = IntStream.range(from, Math.min(ids.size(), from + pointsPerPiece));
            splitBySize(group, Updates.subset(operation, positions.boxed().toList()));
        }
    }

    private void append(int group, Update operation, byte[] encoded, List<Integer> shards) {
        if (encoded.length > MAX_OPERATION_BYTES) {
            List<PointId> ids = Updates.ids(operation);
            throw new GrapeException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "the operation " + (ids.isEmpty() ? "by filter" : "on point " + ids.getFirst()) + " is "
                            + encoded.length + " bytes long, but the maximum is " + MAX_OPERATION_BYTES
                            + "; make its vectors, payload or filter smaller");
        }
        ArrayDeque<Part> queue = parts.computeIfAbsent(group, key -> new ArrayDeque<>());
        if (queue.isEmpty() || queue.getLast().bytes + encoded.length > partBytes) {
            queue.add(new Part());
        }
        Part part = queue.getLast();
        part.operations.add(operation);
        part.encoded.add(encoded);
        part.bytes += encoded.length;
        shards.forEach(part.shards::set);
    }

    private int shardOf(PointId id) {
        return table.shardOf(collectionId, id.high(), id.low());
    }
}
