package io.grape.model.stage;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Checks;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.json.Input;
import io.grape.model.json.PointCodec;
import io.grape.model.key.KeyedId;
import io.grape.model.key.ShardKey;
import io.grape.model.query.FacetCount;
import io.grape.model.schema.Metric;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.io.ExpandableDirectBufferOutputStream;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BinaryNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.dataformat.cbor.CBORMapper;

/** Converts the body of a {@code QueryReply} to and from CBOR. See docs/design/transport.md#message-bodies for the format. */
public final class StageResultCodec {
    private static final CBORMapper CBOR = CBORMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private StageResultCodec() {}

    /** Writes results one hit at a time, so that a large reply is not held in memory as a tree. Returns their length. */
    public static int encode(List<StageResult> results, ExpandableArrayBuffer frame, int offset) {
        var target = new ExpandableDirectBufferOutputStream(frame, offset);
        try (JsonGenerator out = CBOR.createGenerator(target)) {
            out.writeStartArray();
            for (StageResult result : results) {
                out.writeStartArray();
                switch (result) {
                    case StageResult.Points points -> writePoints(points, out.writeString("points"));
                    case StageResult.Count count -> out.writeString("count").writeNumber(count.points());
                    case StageResult.Keys keys -> {
                        out.writeString("keys").writePOJO(keys.nextPrefix()).writeStartArray();
                        keys.keys().forEach(key -> out.writeBinary(key.toBytes()));
                        out.writeEndArray();
                    }
                    case StageResult.Statistics statistics ->
                        out.writeString("statistics").writeTree(encodeStatistics(statistics));
                    case StageResult.Facet facet -> {
                        out.writeString("facet").writeBoolean(facet.hasMore()).writeStartArray();
                        facet.counts().forEach(count -> out.writePOJO(List.of(count.value(), count.count())));
                        out.writeEndArray();
                    }
                }
                out.writeEndArray();
            }
            out.writeEndArray();
        }
        return target.offset() + target.position() - offset;
    }

    private static void writePoints(StageResult.Points points, JsonGenerator out) {
        out.writeStartArray();
        for (StageHit hit : points.hits()) {
            out.writeStartArray()
                    .writeNumber(hit.id().high())
                    .writeNumber(hit.id().low())
                    .writeNumber(hit.version())
                    .writeNumber(hit.score())
                    .writePOJO(hit.orderValue())
                    .writeBinary(hit.payload())
                    .writeStartObject();
            hit.vectors().forEach((name, vector) -> out.writeName(name).writeTree(PointCodec.encodeVector(vector)));
            out.writeEndObject();
            if (hit.keyedId() != null) {
                out.writeBinary(hit.keyedId().toBytes());
            }
            hit.groupKeys().forEach(out::writePOJO);
            out.writeEndArray();
        }
        out.writeEndArray().writeString(points.metric().name());
        out.writeTree(
                points.next() == null ? null : PointCodec.encodeId(points.next().id()));
        StagePlan plan = points.plan();
        out.writeStartArray()
                .writeString(plan.strategy())
                .writeBoolean(plan.exact())
                .writeNumber(plan.estimatedMatches())
                .writeStartArray();
        plan.indexes().forEach(out::writeString);
        out.writeEndArray()
                .writeNumber(plan.ef())
                .writeNumber(plan.scanned())
                .writeNumber(plan.visited())
                .writeEndArray();
        if (points.skipped() > 0) {
            out.writeNumber(0).writeNumber(points.skipped());
        } else if (points.next() != null && points.next().keyPrefix() != 0) {
            out.writeNumber(points.next().keyPrefix());
        }
    }

    /**
     * Decodes the results of a request.
     *
     * @param body a heap buffer, which is not modified
     * @param stages number of stages in the request
     * @throws GrapeException with {@code MALFORMED_MESSAGE} if the body is invalid
     */
    public static List<StageResult> decode(ByteBuffer body, int stages) {
        try (JsonParser in = CBOR.createParser(body.array(), body.arrayOffset() + body.position(), body.remaining())) {
            List<StageResult> results = readList(next(in), StageResultCodec::readResult);
            Checks.range("number of results", results.size(), stages, stages);
            return results;
        } catch (RuntimeException cause) {
            throw new GrapeException(ErrorCode.MALFORMED_MESSAGE, "cannot decode reply: " + cause, cause);
        }
    }

    /** Like every reader here, starts at the first token of its value and stops at the last. */
    private static StageResult readResult(JsonParser in) {
        String kind = first(in).getString();
        if (kind.equals("points")) {
            return readPoints(in);
        }
        StageResult result = switch (kind) {
            case "count" -> new StageResult.Count(next(in).getLongValue());
            case "keys" -> {
                Long nextPrefix = next(in).hasToken(JsonToken.VALUE_NULL) ? null : in.getLongValue();
                yield new StageResult.Keys(readList(next(in), StageResultCodec::readShardKey), nextPrefix);
            }
            case "statistics" -> decodeStatistics(next(in).readValueAsTree());
            case "facet" -> {
                boolean hasMore = next(in).getBooleanValue();
                yield new StageResult.Facet(readList(next(in), StageResultCodec::readFacetCount), hasMore);
            }
            default -> throw new IllegalArgumentException("unknown result " + Checks.quote(kind));
        };
        return end(in, result);
    }

    private static StageResult readPoints(JsonParser in) {
        List<StageHit> hits = readList(next(in), StageResultCodec::readHit);
        Metric metric = Metric.valueOf(next(in).getString());
        PointId nextId = next(in).hasToken(JsonToken.VALUE_NULL) ? null : PointCodec.decodeId(in.readValueAsTree());
        StagePlan plan = readPlan(next(in));
        List<Long> optional = readRest(in, JsonParser::getLongValue);
        IdPosition next = nextId == null ? null : new IdPosition(nextId, optional.isEmpty() ? 0 : optional.get(0));
        int skipped = optional.size() > 1 ? Math.toIntExact(optional.get(1)) : 0;
        return new StageResult.Points(hits, metric, next, plan, skipped);
    }

    private static StageHit readHit(JsonParser in) {
        PointId id = new PointId(first(in).getLongValue(), next(in).getLongValue());
        long version = next(in).getLongValue();
        float score = next(in).getFloatValue();
        Number orderValue = next(in).hasToken(JsonToken.VALUE_NULL)
                ? null
                : Input.of(in.readValueAsTree()).exactNumber();
        byte[] payload = next(in).getBinaryValue();
        Map<String, Vector> vectors = readVectors(next(in));
        KeyedId keyedId = null;
        List<Object> groupKeys = new ArrayList<>();
        while (!next(in).hasToken(JsonToken.END_ARRAY)) {
            if (in.hasToken(JsonToken.VALUE_EMBEDDED_OBJECT)) {
                keyedId = KeyedId.fromBytes(in.getBinaryValue(), 0, in.getBinaryValue().length);
            } else {
                groupKeys.add(readKey(in));
            }
        }
        return new StageHit(id, version, score, orderValue, payload, vectors, groupKeys, keyedId);
    }

    private static Map<String, Vector> readVectors(JsonParser in) {
        require(in, JsonToken.START_OBJECT);
        Map<String, Vector> vectors = Map.of();
        for (String name = in.nextName(); name != null; name = in.nextName()) {
            boolean isDense = next(in).hasToken(JsonToken.VALUE_EMBEDDED_OBJECT);
            JsonNode vector = isDense ? BinaryNode.valueOf(in.getBinaryValue()) : in.readValueAsTree();
            vectors = StageHit.with(vectors, name, PointCodec.decodeVector(vector));
        }
        return vectors;
    }

    private static StagePlan readPlan(JsonParser in) {
        StagePlan plan = new StagePlan(
                first(in).getString(),
                next(in).getBooleanValue(),
                next(in).getLongValue(),
                readList(next(in), JsonParser::getString),
                next(in).getIntValue(),
                next(in).getLongValue(),
                next(in).getLongValue());
        return end(in, plan);
    }

    private static FacetCount readFacetCount(JsonParser in) {
        return end(in, new FacetCount(readKey(first(in)), next(in).getLongValue()));
    }

    private static ShardKey readShardKey(JsonParser in) {
        return ShardKey.fromBytes(in.getBinaryValue(), 0, in.getBinaryValue().length);
    }

    private static Object readKey(JsonParser in) {
        return in.hasToken(JsonToken.VALUE_STRING)
                ? in.getString()
                : Input.of(in.readValueAsTree()).key();
    }

    private static <T> List<T> readList(JsonParser in, Function<JsonParser, T> reader) {
        require(in, JsonToken.START_ARRAY);
        return readRest(in, reader);
    }

    /** Reads the remaining elements of an array. */
    private static <T> List<T> readRest(JsonParser in, Function<JsonParser, T> reader) {
        List<T> values = new ArrayList<>();
        while (!next(in).hasToken(JsonToken.END_ARRAY)) {
            values.add(reader.apply(in));
        }
        return values;
    }

    /** Moves from the start of an array to its first element. */
    private static JsonParser first(JsonParser in) {
        require(in, JsonToken.START_ARRAY);
        return next(in);
    }

    private static JsonParser next(JsonParser in) {
        Objects.requireNonNull(in.nextToken(), "the body ends early");
        return in;
    }

    /** Moves from the last element of an array to its end, and returns the value that the array held. */
    private static <T> T end(JsonParser in, T value) {
        require(next(in), JsonToken.END_ARRAY);
        return value;
    }

    private static void require(JsonParser in, JsonToken token) {
        if (!in.hasToken(token)) {
            throw new IllegalArgumentException("expected " + token + ", but found " + in.currentToken());
        }
    }

    static JsonNode encodeStatistics(StageResult.Statistics statistics) {
        ArrayNode array = JsonNodeFactory.instance.arrayNode().add(statistics.points());
        statistics.frequencies().forEach(array::add);
        return array;
    }

    static StageResult.Statistics decodeStatistics(JsonNode node) {
        return new StageResult.Statistics(
                node.required(0).longValue(),
                node.valueStream().skip(1).map(JsonNode::longValue).toList());
    }
}
