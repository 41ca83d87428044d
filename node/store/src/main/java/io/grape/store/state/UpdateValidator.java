package io.grape.store.state;

import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.UpdateDecoder;
import io.grape.model.json.BatchHeap;
import io.grape.model.json.UpdateBatches;
import io.grape.model.log.LogDecoder;
import io.grape.model.update.Update;
import io.grape.model.update.UpdateCost;
import java.util.BitSet;
import java.util.List;

/**
 * Decides whether the operations of an {@code Update} may enter the log. New rules belong here: they bind every client,
 * and cannot change the meaning of an entry that is already committed.
 *
 * <p>Decoding can take long, so the leader calls this class on its admission thread, after {@link WriteValidator} has
 * accepted the envelope. Thread-safe.
 */
public final class UpdateValidator {
    /** Enough for an entry of vectors, or for the longest text condition, however many groups share the heap. */
    private static final long MIN_HEAP_SHARE_BYTES = 32L << 20;

    private final long heapBytes;

    /** Creates a validator for a node with the given maximum heap. Followers are assumed to have as much. */
    public UpdateValidator(long heapBytes) {
        this.heapBytes = heapBytes;
    }

    /**
     * Checks the operations of one request.
     *
     * @param state the group's state, which may change concurrently
     * @param replicas number of data groups on this node, each of which may be applying an update
     * @throws GrapeException if the request must be rejected
     */
    public void validate(RequestView request, StateMachine state, int replicas) {
        Collection collection = state.catalog().byId(request.collectionId());
        if (collection == null) {
            throw new GrapeException(
                    ErrorCode.UNKNOWN_COLLECTION, Rejections.unknownCollectionMessage(request.collectionId()));
        }
        UpdateDecoder decoder = request.decode(new UpdateDecoder());
        byte[] shards = new byte[decoder.shardsLength()];
        decoder.getShards(shards, 0, shards.length);
        byte[] body = new byte[decoder.operationsLength()];
        decoder.getOperations(body, 0, body.length);

        // Half of the heap is divided among this thread and the groups.
        long shareBytes = Math.max(MIN_HEAP_SHARE_BYTES, heapBytes / 2 / (replicas + 1));
        long decodedBytes = BatchHeap.estimate(body, shareBytes);
        checkHeap(decodedBytes, shareBytes);
        // The request syntax may be stricter than the log's, but the rules must see what apply will see.
        UpdateBatches.decode(body);
        List<Update> operations = LogDecoder.updates(body);
        checkHeap(decodedBytes + UpdateCost.check(operations), shareBytes);
        checkOperations(operations, BitSet.valueOf(shards), collection, state);
    }

    private static void checkHeap(long neededBytes, long shareBytes) {
        if (neededBytes > shareBytes) {
            throw new GrapeException(
                    ErrorCode.WRITE_TOO_EXPENSIVE,
                    "the update needs at least " + neededBytes + " bytes of heap, but the limit is " + shareBytes
                            + "; send fewer points, ids or values at once, or enlarge the heap of every node");
        }
    }

    @SuppressWarnings("UnusedVariable")
    private static void checkOperations(
            List<Update> operations, BitSet shards, Collection collection, StateMachine state) {
        DamageCheck.check(operations, collection, state);
        // The schema is checked only in apply, so that a retry of an applied update gets its recorded outcome.
    }
}
