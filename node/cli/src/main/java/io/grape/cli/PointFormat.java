package io.grape.cli;

import io.grape.model.PointId;
import io.grape.model.json.ResultCodec;
import io.grape.model.json.ShardKeyCodec;
import io.grape.model.json.Trees;
import io.grape.model.query.Hit;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.VectorSelector;
import java.util.Locale;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/** Formats the selected parts of a point as JSON or as one line of text. */
record PointFormat(PayloadSelector payload, VectorSelector vectors) {
    static PointFormat of(QueryRequest request) {
        return new PointFormat(request.withPayload(), request.withVectors());
    }

    /** Ids are strings, because many JSON tools round 64-bit integers. */
    static ObjectNode idJson(PointId id) {
        return Trees.object().put("id", id.toString());
    }

    ObjectNode json(Hit point) {
        ObjectNode json = idJson(point.id());
        if (point.shardKey() != null) {
            json.set("shardKey", ShardKeyCodec.encodeKey(point.shardKey()));
        }
        return json.put("version", point.version()).setAll(parts(point));
    }

    ObjectNode rankedJson(Hit hit) {
        ObjectNode json = idJson(hit.id()).put("score", hit.score()).setAll(json(hit));
        ResultCodec.putPrefetchScores(json, hit.prefetch());
        Number orderValue = hit.orderValue();
        return orderValue == null ? json : json.set("orderValue", Trees.scalar(orderValue));
    }

    String line(Hit point) {
        return point.id() + "  version " + point.version() + partsText(point);
    }

    String rankedLine(Hit hit) {
        Number orderValue = hit.orderValue();
        String rank = orderValue == null ? String.format(Locale.ROOT, "%.6f", hit.score()) : orderValue.toString();
        String scores =
                hit.prefetch().isEmpty() ? "" : "  " + ResultCodec.putPrefetchScores(Trees.object(), hit.prefetch());
        return String.format(Locale.ROOT, "%20s  %10s%s%s", hit.id(), rank, partsText(hit), scores);
    }

    private ObjectNode parts(Hit point) {
        return ResultCodec.encodeRecord(point, payload, vectors).retain("payload", "vector");
    }

    private String partsText(Hit point) {
        String key = point.shardKey() == null ? "" : "  key " + ShardKeyCodec.encodeKey(point.shardKey());
        return key
                + parts(point)
                        .valueStream()
                        .map(part -> "  " + Trees.toJson(part))
                        .collect(Collectors.joining());
    }
}
