package io.grape.store.admission;

import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.UpdateDecoder;
import io.grape.model.TextAnalysis;
import io.grape.model.filter.Filter;
import io.grape.model.log.BatchHeap;
import io.grape.model.log.UpdateBatches;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.update.Update;
import io.grape.model.update.UpdateCost;
import io.grape.model.update.Updates;
import io.grape.model.update.WriteFilters;
import io.grape.model.update.WriteVectors;
import io.grape.query.filter.FilterCost;
import io.grape.query.text.TextAnalyzer;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Decides whether the operations of an {@code Update} may enter the log. New rules belong here: they bind every client,
 * and cannot change the meaning of an entry that is already committed.
 *
 * <p>Decoding can take long, so the leader calls this class on its admission thread, after {@link WriteValidator} has
 * accepted the envelope. Thread-safe.
 */
public final class UpdateValidator {
    private final long heapBytes;

    /** Creates a validator for a node with the given maximum heap. Followers are assumed to have as much. */
    public UpdateValidator(long heapBytes) {
        this.heapBytes = heapBytes;
    }

    /**
     * Checks the operations of one request, and returns them.
     *
     * @param state the group's state, which may change concurrently
     * @param replicas number of data groups on this node, each of which may be applying an update
     * @throws GrapeException if the request must be rejected
     */
    public List<Update> validate(RequestView request, DataStateMachine state, int replicas) {
        Collection collection = state.catalog().byId(request.collectionId());
        if (collection == null) {
            throw new GrapeException(ErrorCode.UNKNOWN_COLLECTION, Catalog.describeUnknown(request.collectionId()));
        }
        UpdateDecoder decoder = request.decode(new UpdateDecoder());
        decoder.skipShards();
        UnsafeBuffer body = new UnsafeBuffer();
        decoder.wrapOperations(body);

        // Half of the heap is divided among this thread and the groups.
        BatchHeap heap = new BatchHeap(Math.max(BatchHeap.MIN_SHARE_BYTES, heapBytes / 2 / (replicas + 1)));
        List<Update> operations = UpdateBatches.decode(body, heap);
        heap.add(UpdateCost.check(operations));
        checkFilters(operations, collection.schema());
        // Apply answers a stale name with STALE_CATALOG, and the client then uses the right collection's schema.
        if (collection.matchesName(decoder.nameHash())) {
            operations.forEach(operation -> Updates.checkSharding(operation, collection.schema()));
            operations.forEach(operation -> WriteVectors.check(operation, collection.schema()));
        }
        DamageCheck.check(operations, collection, state);
        // Vector names and shapes are checked only in apply, so that a retry gets its recorded outcome.
        return operations;
    }

    private static void checkFilters(List<Update> operations, CollectionSchema schema) {
        Map<TextAnalysis, TextAnalyzer> analyzers = new HashMap<>();
        WriteFilters.Analyzer analyzer = (options, text) ->
                analyzers.computeIfAbsent(options, TextAnalyzer::new).queryTokens(text);
        for (Update operation : operations) {
            WriteFilters.check(operation, schema, analyzer);
            Filter selector = Updates.filter(Updates.unwrapped(operation));
            if (selector != null) {
                FilterCost.check(selector);
            }
        }
    }
}
