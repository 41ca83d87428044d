package io.grape.model.json;

import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.MeasuredRecall;
import io.grape.model.schema.RecallTarget;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The syntax of measured recall, in descriptions of collections and between nodes. It never enters a log. */
public final class RecallCodec {
    private RecallCodec() {}

    /** Encodes {@code {target, measured: [...]}}. */
    public static ObjectNode encode(CollectionSchema schema, List<MeasuredRecall> measured) {
        return Trees.object()
                .put("target", RecallTarget.of(schema))
                .set("measured", Trees.array(measured, RecallCodec::encode));
    }

    /** Encodes the measurements by collection id. Returns the empty string if there are none. */
    public static String encodeById(Map<Integer, List<MeasuredRecall>> measuredById) {
        return CatalogCodec.encodeById(measuredById, RecallCodec::encode);
    }

    /** Decodes the result of {@link #encodeById}. */
    public static Map<Integer, List<MeasuredRecall>> decodeById(String json) {
        return CatalogCodec.decodeById(json, RecallCodec::decode);
    }

    private static JsonNode encode(MeasuredRecall measured) {
        return Trees.object()
                .put("vector", measured.vector())
                .put("searches", measured.searches())
                .put("recall", measured.recall())
                .put("margin", measured.margin())
                .put("audits", measured.audits())
                .put("ef", measured.ef())
                .put("capped", measured.capped());
    }

    private static MeasuredRecall decode(JsonNode tree) {
        return new MeasuredRecall(
                tree.path("vector").asString(),
                tree.path("searches").asString(),
                tree.path("recall").asDouble(),
                tree.path("margin").asDouble(),
                tree.path("audits").asLong(),
                tree.path("ef").asInt(),
                tree.path("capped").asBoolean());
    }
}
