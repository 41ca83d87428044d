package io.grape.engine.update;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Checks;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.model.update.Updates;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.DoubleNode;
import tools.jackson.databind.node.LongNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Makes one change to a payload tree in place. Afterwards the tree shares nodes with the operation and within itself, so it must be
 * serialized instead of edited again.
 */
final class PayloadEditor {
    /** The number of bytes that looking up one name counts as. */
    private static final int NAME_BYTES = 8;

    private final String owner;
    private final ObjectNode payload;

    /** A lower bound on the result's size. A path with {@code []} multiplies a change, which could exhaust the heap. */
    private long insertedBytes;

    private long operandBytes;

    /** By the number of remaining steps. Every element of an array gets the same new value, so it is built only once. */
    private final Map<Integer, NewValue> newValues = new HashMap<>();

    private record NewValue(JsonNode node, long insertedBytes) {}

    /** @param owner names the point in error messages */
    PayloadEditor(String owner, ObjectNode payload) {
        this.owner = owner;
        this.payload = payload;
    }

    /** Returns the bytes that the change has read from the operation or inserted, whichever is more. */
    long processedBytes() {
        return Math.max(operandBytes, insertedBytes);
    }

    /** Merges members into the objects at a path. Values of the wrong type along the path are replaced. */
    void set(ObjectNode members, @Nullable PayloadPath path) {
        ObjectNode values = Payloads.empty().setAll(members);
        values.removeIf(JsonNode::isNull);
        int bytes = values.toString().length();
        operandBytes += bytes + (long) NAME_BYTES * members.size();
        edit(payload, path == null ? List.of() : path.steps(), null, node -> {
            countInserted(bytes);
            ObjectNode target = node instanceof ObjectNode object ? object : Payloads.empty();
            target.properties().removeIf(member -> members.path(member.getKey()).isNull());
            return target.setAll(values);
        });
    }

    /** Adds to the numbers at a path. The sum of two integers is an integer. */
    void increment(PayloadPath path, Number delta) {
        edit(payload, path.steps(), path, node -> {
            JsonNode number = isAbsent(node) ? LongNode.valueOf(0) : node;
            if (!number.isNumber()) {
                throw wrongType(path, node, "a number");
            }
            if (number.isIntegralNumber() && delta instanceof Long) {
                try {
                    return LongNode.valueOf(
                            number.canConvertToLong()
                                    ? Math.addExact(number.longValue(), delta.longValue())
                                    : number.bigIntegerValue()
                                            .add(BigInteger.valueOf(delta.longValue()))
                                            .longValueExact());
                } catch (ArithmeticException overflow) {
                    throw conflict(path, number + " + " + delta + " overflows a signed 64-bit integer");
                }
            }
            double sum = number.numberValue().doubleValue() + delta.doubleValue();
            if (!Double.isFinite(sum)) {
                throw conflict(path, number + " + " + delta + " overflows a 64-bit float");
            }
            return DoubleNode.valueOf(sum);
        });
    }

    /** Appends to the arrays at a path. */
    void append(PayloadPath path, List<JsonNode> values) {
        int bytes = payload.arrayNode().addAll(values).toString().length();
        operandBytes += bytes;
        edit(payload, path.steps(), path, node -> {
            if (!node.isArray() && !isAbsent(node)) {
                throw wrongType(path, node, "an array");
            }
            countInserted(bytes);
            return (node instanceof ArrayNode array ? array : payload.arrayNode()).addAll(values);
        });
    }

    /** Removes the members at a path. A final {@code []} empties the array, and a final index has no effect. */
    void delete(PayloadPath path) {
        List<PayloadPath.Step> steps = path.steps();
        operandBytes += (long) NAME_BYTES * steps.size();
        List<JsonNode> parents = steps.size() == 1
                ? List.of(payload)
                : new PayloadPath(steps.subList(0, steps.size() - 1)).values(payload);
        for (JsonNode parent : parents) {
            if (steps.getLast() instanceof PayloadPath.Key key && parent instanceof ObjectNode object) {
                object.remove(key.name());
            } else if (steps.getLast() instanceof PayloadPath.Each && parent instanceof ArrayNode array) {
                array.removeAll();
            }
        }
    }

    /**
     * Changes the values that the steps reach from a node, creating missing containers, and returns the new node.
     *
     * @param strictPath if not null, a step that does not fit the stored value is an error about this path
     */
    private JsonNode edit(
            JsonNode node,
            List<PayloadPath.Step> steps,
            @Nullable PayloadPath strictPath,
            UnaryOperator<JsonNode> change) {
        boolean needsObject = steps.isEmpty() || steps.getFirst() instanceof PayloadPath.Key;
        boolean hasNeededType = needsObject ? node.isObject() : node.isArray();
        boolean isReplaced = strictPath == null ? !hasNeededType : isAbsent(node);
        if (!isReplaced) {
            return applySteps(node, steps, strictPath, change);
        }
        NewValue known = newValues.get(steps.size());
        if (known != null) {
            countInserted(known.insertedBytes());
            return known.node();
        }
        long before = insertedBytes;
        JsonNode created = applySteps(node, steps, strictPath, change);
        newValues.put(steps.size(), new NewValue(created, insertedBytes - before));
        return created;
    }

    private JsonNode applySteps(
            JsonNode node,
            List<PayloadPath.Step> steps,
            @Nullable PayloadPath strictPath,
            UnaryOperator<JsonNode> change) {
        if (steps.isEmpty()) {
            return change.apply(node);
        }
        List<PayloadPath.Step> rest = steps.subList(1, steps.size());
        if (steps.getFirst() instanceof PayloadPath.Key(String name)) {
            if (strictPath != null && !node.isObject() && !isAbsent(node)) {
                throw wrongType(strictPath, node, "an object");
            }
            countInserted(name.length() + "{\"\":}".length());
            ObjectNode object = node instanceof ObjectNode existing ? existing : Payloads.empty();
            return object.set(name, edit(object.path(name), rest, strictPath, change));
        }
        if (strictPath != null && !node.isArray() && !isAbsent(node)) {
            throw wrongType(strictPath, node, "an array");
        }
        ArrayNode array = node instanceof ArrayNode existing ? existing : payload.arrayNode();
        if (!(steps.getFirst() instanceof PayloadPath.Index(int index))) {
            for (int i = 0; i < array.size(); i++) {
                array.set(i, edit(array.get(i), rest, strictPath, change));
            }
        } else if (index < array.size()) {
            array.set(index, edit(array.get(index), rest, strictPath, change));
        } else if (strictPath != null) {
            throw conflict(strictPath, "index " + index + " is outside an array of length " + array.size());
        }
        return array;
    }

    private static boolean isAbsent(JsonNode node) {
        return node.isMissingNode() || node.isNull();
    }

    private void countInserted(long bytes) {
        insertedBytes += bytes;
        Updates.checkPayloadSize(owner, insertedBytes);
    }

    private GrapeException wrongType(PayloadPath path, JsonNode found, String expected) {
        return conflict(
                path,
                "expected " + expected + ", but found a JSON "
                        + found.getNodeType().name().toLowerCase(Locale.ROOT));
    }

    private GrapeException conflict(PayloadPath path, String problem) {
        return new GrapeException(
                ErrorCode.PAYLOAD_CONFLICT,
                "cannot update " + Checks.quote(path.toString()) + " of " + owner + ": " + problem
                        + "; set the value first, or exclude the point with a filter");
    }
}
