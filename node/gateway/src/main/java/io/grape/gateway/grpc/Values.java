package io.grape.gateway.grpc;

import io.grape.model.json.Trees;
import io.qdrant.client.ValueFactory;
import io.qdrant.client.grpc.JsonWithInt.Value;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/** Converts between JSON and Qdrant's {@code Value}, which unlike protobuf's own keeps integers apart from floats. */
final class Values {
    private Values() {}

    static JsonNode toJson(Value value) {
        return switch (value.getKindCase()) {
            case NULL_VALUE, KIND_NOT_SET -> NullNode.getInstance();
            case DOUBLE_VALUE -> Trees.scalar(value.getDoubleValue());
            case INTEGER_VALUE -> Trees.scalar(value.getIntegerValue());
            case STRING_VALUE -> Trees.scalar(value.getStringValue());
            case BOOL_VALUE -> Trees.scalar(value.getBoolValue());
            case LIST_VALUE -> Trees.array(value.getListValue().getValuesList(), Values::toJson);
            case STRUCT_VALUE -> {
                ObjectNode object = Trees.object();
                value.getStructValue().getFieldsMap().forEach((name, member) -> object.set(name, toJson(member)));
                yield object;
            }
        };
    }

    /** An integer outside the signed 64-bit range becomes a double. */
    static Value fromJson(JsonNode node) {
        return switch (node.getNodeType()) {
            case STRING -> ValueFactory.value(node.stringValue());
            case BOOLEAN -> ValueFactory.value(node.booleanValue());
            case NUMBER ->
                node.isIntegralNumber() && node.canConvertToLong()
                        ? ValueFactory.value(node.longValue())
                        : ValueFactory.value(node.numberValue().doubleValue());
            case ARRAY ->
                ValueFactory.list(node.valueStream().map(Values::fromJson).toList());
            case OBJECT -> ValueFactory.value(members(node));
            default -> ValueFactory.nullValue();
        };
    }

    static Map<String, Value> members(JsonNode object) {
        Map<String, Value> members = new LinkedHashMap<>();
        object.forEachEntry((name, value) -> members.put(name, fromJson(value)));
        return members;
    }
}
