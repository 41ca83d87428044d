package io.grape.model.json;

import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.filter.Filter;
import io.grape.model.update.Update;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;

/**
 * Decodes the operations of a new write, and rejects every member that {@link UpdateCodec} would ignore. Such a member
 * may be a misspelt or misplaced condition, without which the write would change more than the caller meant.
 *
 * <p>A null member counts as absent, because Qdrant's clients send null for options that are not set. So does an unknown
 * member that is false, which is a later client's default; see docs/design/architecture.md#unknown-members.
 * Thread-safe. All methods throw
 * {@link ModelException} for invalid input.
 */
public final class UpdateRequests {
    /** Qdrant's request parameters, which gRPC and some REST clients put in the body. They select no data. */
    private static final Set<String> PARAMETERS = Set.of("wait", "ordering", "timeout");

    /** What a read adds to a point, so that its results can be written back. */
    private static final Set<String> RESULT_MEMBERS = Set.of("version", "score", "order_value");

    private static final Map<String, List<String>> OPERATIONS = Map.ofEntries(
            Map.entry("upsert", List.of("points", "batch", "update_filter", "update_mode", "if_version", "shard_key")),
            Map.entry("update_vectors", List.of("points", "update_filter", "if_version", "shard_key")),
            Map.entry("delete", List.of("points", "filter", "if_version", "shard_key")),
            Map.entry("set_payload", List.of("points", "filter", "payload", "key", "if_version", "shard_key")),
            Map.entry("overwrite_payload", List.of("points", "filter", "payload", "if_version", "shard_key")),
            Map.entry("delete_payload", List.of("points", "filter", "keys", "if_version", "shard_key")),
            Map.entry("clear_payload", List.of("points", "filter", "if_version", "shard_key")),
            Map.entry("delete_vectors", List.of("points", "filter", "vector", "vectors", "if_version", "shard_key")),
            Map.entry("increment", List.of("points", "filter", "key", "by", "if_version", "shard_key")),
            Map.entry("append", List.of("points", "filter", "key", "values", "if_version", "shard_key")));

    private static final List<String> POINT = List.of("id", "vector", "vectors", "payload");
    private static final List<String> SPARSE_VECTOR = List.of("indices", "values");
    private static final List<String> DOCUMENT = List.of("text", "model", "options");

    private UpdateRequests() {}

    /** Decodes an object whose one member names the operation. */
    public static Update decode(JsonNode tree) {
        return operation(Input.of(tree));
    }

    /** Decodes the body of the named operation, such as {@code set_payload}. */
    public static Update decode(String operation, JsonNode body) {
        return decode(Trees.object(operation, body));
    }

    /** Decodes {@code {operations: [...]}}. */
    public static List<Update> decodeBatch(JsonNode tree) {
        Input in = Input.of(tree);
        checkMembers(in, List.of("operations"), PARAMETERS);
        return in.get("operations").list(UpdateRequests::operation);
    }

    /** Decodes a filter on its own. Unlike {@link FilterCodec#decode}, it does not take null for every point. */
    public static Filter decodeFilter(JsonNode tree) {
        Input in = Input.of(tree);
        in.require(in.isPresent(), "a filter; {} matches all points");
        return FilterCodec.filter(in);
    }

    /** Rejects the members of another kind of write that are neither {@code expected} nor harmless. */
    public static void rejectUnknown(Input body, String... expected) {
        checkMembers(body, List.of(expected), PARAMETERS);
    }

    private static Update operation(Input tagged) {
        // This would bypass the bounded steps in which a client deletes a key.
        tagged.refuse("change_shard_key", "create or delete the shard key in a request of its own");
        // Decoding comes first, so that the checks can rely on the types.
        Update update = UpdateCodec.update(tagged);
        checkNothingIgnored(tagged);
        return update;
    }

    /** Rejects the members that were ignored in decoding an operation. */
    private static void checkNothingIgnored(Input tagged) {
        OPERATIONS.forEach((operation, members) -> {
            if (tagged.has(operation)) {
                checkMembers(tagged, List.of(operation), PARAMETERS);
                checkBody(tagged.get(operation), members);
            }
        });
    }

    private static void checkBody(Input body, List<String> members) {
        checkMembers(body, members, PARAMETERS);
        // No Qdrant client knows this member, so null is a version that the caller failed to obtain.
        Input version = body.get("if_version");
        version.require(!version.node().isNull(), "a version; omit it to write unconditionally");

        checkMembers(body.get("batch"), List.of("ids", "vectors", "payloads"), Set.of());
        Input points = body.get("points");
        for (int i = 0; i < points.node().size(); i++) {
            checkMembers(points.element(i), POINT, RESULT_MEMBERS);
            checkVectors(points.element(i));
        }
        checkVectors(body.get("batch"));
    }

    private static void checkVectors(Input pointOrBatch) {
        if (!pointOrBatch.node().isObject()) {
            return;
        }
        Input vectors = pointOrBatch.get("vector", "vectors");
        if (PointCodec.areNamed(vectors)) {
            vectors.node().propertyNames().forEach(name -> checkVector(vectors.get(name)));
        } else {
            checkVector(vectors);
        }
    }

    /** Checks a sparse vector, a document, or a batch's list of them. */
    private static void checkVector(Input in) {
        if (in.node().isObject()) {
            checkMembers(in, PointCodec.isText(in) ? DOCUMENT : SPARSE_VECTOR, Set.of());
        } else if (in.node().path(0).isObject()) {
            for (int i = 0; i < in.node().size(); i++) {
                checkVector(in.element(i));
            }
        }
    }

    /** Does nothing unless the value is an object. */
    private static void checkMembers(Input in, List<String> expected, Set<String> harmless) {
        for (String name : in.node().propertyNames()) {
            if (in.has(name)
                    && !in.node().get(name).equals(BooleanNode.FALSE)
                    && !expected.contains(name)
                    && !harmless.contains(name)) {
                throw ModelException.malformed(in + " has the unknown member " + Checks.quote(name)
                        + ", which a write cannot safely ignore; " + UnknownMembers.advice(name, expected));
            }
        }
        if (in.has("vector") && in.has("vectors")) {
            throw ModelException.malformed(in + " has both vector and vectors, which are synonyms; remove one");
        }
    }
}
