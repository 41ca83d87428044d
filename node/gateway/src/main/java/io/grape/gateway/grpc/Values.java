package io.grape.gateway.grpc;

import io.qdrant.client.ValueFactory;
import io.qdrant.client.grpc.JsonWithInt.Value;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Converts JSON to Qdrant's {@code Value}, which unlike protobuf's own keeps integers apart from floats. */
final class Values {
    private Values() {}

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
