package io.grape.store.admission;

import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.UpdateDecoder;
import io.grape.engine.filter.FilterCost;
import io.grape.engine.text.TextAnalyzer;
import io.grape.model.TextAnalysis;
import io.grape.model.filter.Filter;
import io.grape.model.json.RecordedBm25;
import io.grape.model.log.BatchHeap;
import io.grape.model.log.UpdateBatches;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import io.grape.model.update.WriteFilters;
import io.grape.model.update.WriteVectors;
import io.grape.store.apply.Candidates;
import io.grape.store.catalog.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

/** The checks of {@link WriteAdmission} on the operations of an {@code Update}. Each throws to reject it. Thread-safe. */
final class UpdateChecks {
    private UpdateChecks() {}

    /** Divides half of the heap among the admission thread and the data groups, each of which may be applying an update. */
    static BatchHeap heapShare(long heapBytes, int dataGroups) {
        return new BatchHeap(Math.max(BatchHeap.MIN_SHARE_BYTES, heapBytes / 2 / (dataGroups + 1)));
    }

    /** Decodes the operations with all checks of the model. */
    static List<Update> decode(RequestView request, BatchHeap heap) {
        int candidateBytes = Candidates.length(request);
        if (candidateBytes > 0) {
            throw new GrapeException(
                    ErrorCode.MALFORMED_MESSAGE,
                    "the update has " + candidateBytes
                            + " bytes of candidates, which only a leader may set; leave the field empty");
        }
        UpdateDecoder decoder = request.decode(new UpdateDecoder());
        decoder.skipShards();
        UnsafeBuffer body = new UnsafeBuffer();
        decoder.wrapOperations(body);
        return UpdateBatches.decode(body, heap);
    }

    static void checkFilters(List<Update> operations, CollectionSchema schema) {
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

    /** Vector names and shapes are checked only in apply, so that a retry gets its recorded outcome. */
    static void checkSchema(RequestView request, List<Update> operations, Collection collection) {
        // Apply answers a stale name with STALE_CATALOG, and the client then uses the right collection's schema.
        if (collection.matchesName(request.nameHash())) {
            operations.forEach(operation -> Updates.checkSharding(operation, collection.schema()));
            operations.forEach(operation -> WriteVectors.check(operation, collection.schema()));
            operations.forEach(operation -> RecordedBm25.check(operation, collection.schema()));
        }
    }
}
