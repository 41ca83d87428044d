package io.grape.model.json;

import io.grape.model.PointId;
import io.grape.model.query.DistanceMatrix;
import io.grape.model.query.FacetCount;
import io.grape.model.query.GroupsRequest;
import io.grape.model.query.Hit;
import io.grape.model.query.HitGroup;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.PrefetchScore;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.VectorSelector;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The syntax of read results. */
public final class ResultCodec {
    private ResultCodec() {}

    /** Encodes a scored point. The parts that the request selected are present even if they are empty. */
    public static ObjectNode encodeHit(Hit hit, PayloadSelector withPayload, VectorSelector withVectors) {
        ObjectNode tree = encodeRecord(hit, withPayload, withVectors)
                .put("version", hit.version())
                .put("score", hit.score());
        return putPrefetchScores(tree, hit.prefetch());
    }

    /** Adds the member {@code prefetch}, unless there are no prefetches, and returns the tree. */
    public static ObjectNode putPrefetchScores(ObjectNode tree, List<Optional<PrefetchScore>> scores) {
        for (Optional<PrefetchScore> entry : scores) {
            tree.withArrayProperty("prefetch")
                    .add(entry.map(found ->
                                    putPrefetchScores(Trees.object().put("score", found.score()), found.prefetch()))
                            .orElse(null));
        }
        return tree;
    }
    /** Encodes a retrieved or scrolled point, which has neither version nor score. */
    public static ObjectNode encodeRecord(Hit hit, PayloadSelector withPayload, VectorSelector withVectors) {
        ObjectNode tree = Trees.object("id", PointCodec.encodeId(hit.id()));
        if (!withPayload.equals(PayloadSelector.NONE) || !hit.payload().isEmpty()) {
            tree.set("payload", PackedPayload.of(hit.payload()));
        }
        if (!hit.vectors().isEmpty() || !withVectors.equals(VectorSelector.NONE)) {
            tree.set("vector", PointCodec.encodeVectors(hit.vectors()));
        }
        if (hit.shardKey() != null) {
            tree.set("shard_key", ShardKeyCodec.encodeKey(hit.shardKey()));
        }
        return Trees.putIfPresent(tree, "order_value", hit.orderValue());
    }
    /** Encodes {@code {hits: [{value, count}]}}. */
    public static ObjectNode encodeFacets(List<FacetCount> counts) {
        return Trees.object(
                "hits",
                Trees.array(
                        counts,
                        count -> Trees.object("value", Trees.scalar(count.value()))
                                .put("count", count.count())));
    }
    /** Encodes the result of {@code request} as {@code {groups: [{id, hits, lookup}]}}. */
    public static ObjectNode encodeGroups(List<HitGroup> groups, GroupsRequest request) {
        return Trees.object("groups", Trees.array(groups, group -> encodeGroup(group, request)));
    }
    /** Encodes {@code {pairs: [{a, b, score}]}}. */
    public static ObjectNode encodeMatrixPairs(DistanceMatrix matrix) {
        return Trees.object(
                "pairs",
                Trees.array(
                        matrix.pairs(),
                        pair -> Trees.object("a", PointCodec.encodeId(pair.a()))
                                .set("b", PointCodec.encodeId(pair.b()))
                                .put("score", pair.score())));
    }
    /** Encodes {@code {ids, offsets_row, offsets_col, scores}}. */
    public static ObjectNode encodeMatrixOffsets(DistanceMatrix matrix) {
        Function<PointId, JsonNode> offset = id -> Trees.scalar(Collections.binarySearch(matrix.ids(), id));
        return Trees.object("ids", Trees.array(matrix.ids(), PointCodec::encodeId))
                .set("offsets_row", Trees.array(matrix.pairs(), pair -> offset.apply(pair.a())))
                .set("offsets_col", Trees.array(matrix.pairs(), pair -> offset.apply(pair.b())))
                .set("scores", Trees.array(matrix.pairs(), pair -> Trees.scalar(pair.score())));
    }

    private static JsonNode encodeGroup(HitGroup group, GroupsRequest request) {
        QueryRequest query = request.query();
        ObjectNode tree = Trees.object("id", Trees.scalar(group.key()))
                .set(
                        "hits",
                        Trees.array(group.hits(), hit -> encodeHit(hit, query.withPayload(), query.withVectors())));
        GroupsRequest.Lookup lookup = request.lookup();
        if (group.lookup() != null && lookup != null) {
            tree.set("lookup", encodeRecord(group.lookup(), lookup.withPayload(), lookup.withVectors()));
        }
        return tree;
    }
}
