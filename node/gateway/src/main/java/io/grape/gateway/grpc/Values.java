package io.grape.gateway.grpc;

import io.grape.model.Parsers;
import io.grape.model.Payloads;
import io.qdrant.client.ValueFactory;
import io.qdrant.client.grpc.JsonWithInt.ListValue;
import io.qdrant.client.grpc.JsonWithInt.Struct;
import io.qdrant.client.grpc.JsonWithInt.Value;
import java.util.function.BiConsumer;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Converts JSON to Qdrant's {@code Value}, which unlike protobuf's own keeps integers apart from floats. */
final class Values {
    private static final Parsers PARSERS = Parsers.json();

    private Values() {}

    static Value fromJson(JsonNode node) {
        try (JsonParser parser = node.traverse(ObjectReadContext.empty())) {
            parser.nextToken();
            return read(parser);
        }
    }

    /** Converts each member of a payload. A stored one does not become a tree first. */
    static void forEachMember(ObjectNode payload, BiConsumer<String, Value> action) {
        byte[] stored = Payloads.unparsed(payload);
        if (stored == null) {
            payload.forEachEntry((name, value) -> action.accept(name, fromJson(value)));
            return;
        }
        try (JsonParser parser = PARSERS.open(stored, 0, stored.length)) {
            parser.nextToken();
            readMembers(parser, action);
        }
    }

    /** An integer outside the signed 64-bit range becomes a double. */
    private static Value read(JsonParser parser) {
        return switch (parser.currentToken()) {
            case VALUE_STRING -> ValueFactory.value(parser.getString());
            case VALUE_TRUE, VALUE_FALSE -> ValueFactory.value(parser.getBooleanValue());
            case VALUE_NUMBER_FLOAT -> ValueFactory.value(parser.getDoubleValue());
            case VALUE_NUMBER_INT ->
                parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                        ? ValueFactory.value(parser.getBigIntegerValue().doubleValue())
                        : ValueFactory.value(parser.getLongValue());
            case START_ARRAY -> {
                ListValue.Builder list = ListValue.newBuilder();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    list.addValues(read(parser));
                }
                yield Value.newBuilder().setListValue(list).build();
            }
            case START_OBJECT -> {
                Struct.Builder struct = Struct.newBuilder();
                readMembers(parser, struct::putFields);
                yield Value.newBuilder().setStructValue(struct).build();
            }
            default -> ValueFactory.nullValue();
        };
    }

    private static void readMembers(JsonParser parser, BiConsumer<String, Value> action) {
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            parser.nextToken();
            action.accept(name, read(parser));
        }
    }
}
