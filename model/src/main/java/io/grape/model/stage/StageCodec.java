package io.grape.model.stage;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.PointId;
import io.grape.model.filter.Filter;
import io.grape.model.json.FilterCodec;
import io.grape.model.json.Input;
import io.grape.model.json.PointCodec;
import io.grape.model.json.QueryCodec;
import io.grape.model.json.ReadCodec;
import io.grape.model.json.Trees;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Converts the body of a {@code Query} message to and from CBOR. See docs/design/transport.md#message-bodies for the format. */
public final class StageCodec {
    private static final int SCORED_ID_BYTES = 2 * Long.BYTES + Float.BYTES;
    private static final int CBOR_ARRAY_START = 0x9f;
    private static final int CBOR_ARRAY_END = 0xff;

    /** Stages share filters and vectors, so their encoding can be hundreds of times larger than they are. */
    private static final int MAX_BATCH_BYTES = 2 << 20;

    private StageCodec() {}

    /**
     * Encodes the stages of one request.
     *
     * @throws GrapeException with {@code MESSAGE_TOO_LARGE} if the stages must be sent in several requests
     */
    public static byte[] encode(List<Stage> stages) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        body.write(CBOR_ARRAY_START);
        for (Stage stage : stages) {
            ObjectNode node = Trees.object();
            switch (stage) {
                case Stage.Points points -> encodePoints(points, node.put("stage", "points"));
                case Stage.Keys keys ->
                    QueryCodec.putShardKey(node.put("stage", "keys"), keys.shardKey())
                            .put("from_prefix", keys.fromPrefix());
                case Stage.Count count ->
                    QueryCodec.putShardKey(node.put("stage", "count"), count.shardKey())
                            .set("filter", FilterCodec.encode(count.filter()));
                case Stage.IndexedPoints indexed ->
                    node.put("stage", "indexed_points").put("key", indexed.key().toString());
                case Stage.Facet facet ->
                    node.put("stage", "facet")
                            .set("request", ReadCodec.encodeFacet(facet.request()))
                            .set("after", Payloads.value(facet.after()));
            }
            byte[] encoded = Trees.toCbor(node);
            if (stages.size() > 1 && encoded.length > MAX_BATCH_BYTES - body.size()) {
                throw new GrapeException(
                        ErrorCode.MESSAGE_TOO_LARGE,
                        stages.size() + " stages need more than " + MAX_BATCH_BYTES + " bytes; send fewer per request");
            }
            body.writeBytes(encoded);
        }
        body.write(CBOR_ARRAY_END);
        return body.toByteArray();
    }

    private static void encodePoints(Stage.Points stage, ObjectNode node) {
        node.set("request", QueryCodec.encode(stage.request()));
        if (stage.seed() != 0) {
            node.put("seed", stage.seed());
        }
        for (Map<PointId, Float> scores : stage.prefetched()) {
            ByteBuffer bytes =
                    ByteBuffer.allocate(scores.size() * SCORED_ID_BYTES).order(ByteOrder.LITTLE_ENDIAN);
            scores.forEach(
                    (id, score) -> bytes.putLong(id.high()).putLong(id.low()).putFloat(score));
            node.withArrayProperty("prefetched").add(bytes.array());
        }
        if (stage.from() != null) {
            node.set("from", PointCodec.encodeId(stage.from().id()))
                    .put("from_prefix", stage.from().keyPrefix());
        }
        if (stage.isListing()) {
            node.put("listing", true);
        }
        IdRestriction restriction = stage.restriction();
        if (restriction != null) {
            ArrayNode ids = node.putObject("restriction")
                    .put("excludes", restriction.excludes())
                    .putArray("ids");
            restriction.storedIds().forEach(id -> ids.addArray().add(id.high()).add(id.low()));
        }
        if (stage.groupBy() != null) {
            node.put("group_by", stage.groupBy().toString());
        }
        Grouping grouping = stage.grouping();
        if (grouping != null) {
            ObjectNode member =
                    node.putObject("grouping").put("limit", grouping.limit()).put("size", grouping.size());
            grouping.keys().forEach(key -> member.withArrayProperty("keys").add(Payloads.value(key)));
        }
        if (stage.statistics() != null) {
            node.set("statistics", StageResultCodec.encodeStatistics(stage.statistics()));
        }
    }

    /** Decodes untrusted input; throws only {@link ModelException}. */
    public static List<Stage> decode(byte[] body) {
        JsonNode stages = Trees.fromCbor(body);
        Checks.range("number of stages", stages.isArray() ? stages.size() : 0, 1, Stage.MAX_PER_REQUEST);
        try {
            return decodeAll(stages, StageCodec::decodeStage);
        } catch (JacksonException cause) {
            throw ModelException.malformed("a stage is malformed: " + cause.getOriginalMessage());
        }
    }

    private static Stage decodeStage(JsonNode node) {
        String kind = node.required("stage").asString();
        return switch (kind) {
            case "points" ->
                new Stage.Points(
                        QueryCodec.decode(node.required("request")),
                        decodeAll(node.path("prefetched"), StageCodec::decodeScores),
                        node.hasNonNull("from")
                                ? new IdPosition(PointCodec.decodeId(node.get("from")), fromPrefix(node))
                                : null,
                        node.hasNonNull("seed") ? node.get("seed").longValue() : 0,
                        node.hasNonNull("group_by")
                                ? PayloadPath.parse(node.get("group_by").stringValue())
                                : null,
                        node.hasNonNull("statistics")
                                ? StageResultCodec.decodeStatistics(node.get("statistics"))
                                : null,
                        node.hasNonNull("grouping") ? decodeGrouping(node.get("grouping")) : null,
                        node.hasNonNull("restriction") ? decodeRestriction(node.get("restriction")) : null,
                        node.hasNonNull("listing") && node.get("listing").booleanValue());
            case "keys" -> new Stage.Keys(ReadCodec.decodeShardKey(node), fromPrefix(node));
            case "count" ->
                new Stage.Count(
                        node.hasNonNull("filter") ? FilterCodec.decode(node.get("filter")) : Filter.all(),
                        ReadCodec.decodeShardKey(node));
            case "indexed_points" ->
                new Stage.IndexedPoints(PayloadPath.parse(node.required("key").asString()));
            case "facet" ->
                new Stage.Facet(
                        ReadCodec.decodeFacet(node.required("request")),
                        node.hasNonNull("after") ? decodeKey(node.get("after")) : null);
            default ->
                throw ModelException.malformed("stage is " + Checks.quote(kind)
                        + ", but must be points, keys, count, indexed_points or facet");
        };
    }

    private static <T> List<T> decodeAll(JsonNode array, Function<JsonNode, T> decoder) {
        List<T> values = new ArrayList<>(array.size());
        array.forEach(element -> values.add(decoder.apply(element)));
        return values;
    }

    private static Object decodeKey(JsonNode node) {
        return Input.of(node).key();
    }

    private static long fromPrefix(JsonNode stage) {
        return stage.hasNonNull("from_prefix") ? stage.get("from_prefix").longValue() : 0;
    }

    private static IdRestriction decodeRestriction(JsonNode node) {
        return new IdRestriction(
                node.required("ids")
                        .valueStream()
                        .map(id -> new PointId(
                                id.required(0).longValue(), id.required(1).longValue()))
                        .toList(),
                node.required("excludes").booleanValue());
    }

    private static Grouping decodeGrouping(JsonNode node) {
        return new Grouping(
                node.required("limit").intValue(),
                node.required("size").intValue(),
                decodeAll(node.path("keys"), StageCodec::decodeKey));
    }

    private static Map<PointId, Float> decodeScores(JsonNode node) {
        if (!node.isBinary() || node.binaryValue().length % SCORED_ID_BYTES != 0) {
            throw ModelException.malformed(
                    "prefetched scores must be a byte string of " + SCORED_ID_BYTES + " bytes per point");
        }
        ByteBuffer bytes = ByteBuffer.wrap(node.binaryValue()).order(ByteOrder.LITTLE_ENDIAN);
        Map<PointId, Float> scores = new LinkedHashMap<>();
        while (bytes.hasRemaining()) {
            scores.put(new PointId(bytes.getLong(), bytes.getLong()), bytes.getFloat());
        }
        return scores;
    }
}
