package io.grape.model.stage;

import io.grape.model.ModelException;
import io.grape.model.Vector;
import io.grape.model.VectorInput;
import io.grape.model.filter.Filter;
import io.grape.model.json.QueryCodec;
import io.grape.model.json.Trees;
import io.grape.model.key.ShardKey;
import io.grape.model.log.SearchFilters;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** Estimates the length that stages would have in a message, without encoding them. Thread-safe. */
public final class StageSize {
    /** The allowance for an id, a name, a path or a key. */
    private static final int ITEM_BYTES = 20;

    private StageSize() {}

    /** Returns whether the stages could be encoded, in about {@code maxBytes} at most. */
    public static boolean fits(List<Stage> stages, long maxBytes) {
        long bytes = 0;
        try {
            // Stages can share a large filter, so stop at the limit.
            for (int i = 0; i < stages.size() && bytes <= maxBytes; i++) {
                bytes += of(stages.get(i));
            }
        } catch (ModelException unpairedSurrogate) {
            return false;
        }
        return bytes <= maxBytes;
    }

    private static long of(Stage stage) {
        List<ShardKey> keys = stage.namedKeys();
        long keyBytes = keys == null ? 0 : (long) ITEM_BYTES * keys.size();
        return keyBytes
                + switch (stage) {
                    case Stage.Points points -> of(points.request()) + ITEM_BYTES * itemCount(points);
                    case Stage.Count count -> SearchFilters.length(count.filter());
                    case Stage.Facet facet ->
                        SearchFilters.length(facet.request().filter());
                    case Stage.Keys listing -> 0;
                    case Stage.IndexedPoints indexed -> 0;
                };
    }

    private static long itemCount(Stage.Points stage) {
        IdRestriction restriction = stage.restriction();
        Grouping grouping = stage.grouping();
        long items = (long) stage.request().withPayload().paths().size()
                + stage.request().withVectors().names().size();
        for (Map<?, ?> scores : stage.prefetched()) {
            items += scores.size();
        }
        items += restriction == null ? 0 : restriction.storedIds().size();
        return items + (grouping == null ? 0 : grouping.keys().size());
    }

    private static long of(QueryRequest request) {
        Filter corpus = request.idfCorpus();
        long bytes = SearchFilters.length(request.filter()) + (corpus == null ? 0 : SearchFilters.length(corpus));
        for (VectorInput input : request.query().inputs()) {
            bytes += switch (input) {
                case Vector.Text text -> of(text.text());
                case Vector vector -> StageHit.componentBytes(vector);
                default -> ITEM_BYTES;
            };
        }
        return bytes
                + switch (request.query()) {
                    case Query.Text text -> of(text.text());
                    case Query.Formula formula -> Trees.toCbor(QueryCodec.encodeQuery(formula)).length;
                    default -> 0;
                };
    }

    private static long of(String text) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw ModelException.malformed("a text has an unpaired surrogate");
        }
        return text.length();
    }
}
