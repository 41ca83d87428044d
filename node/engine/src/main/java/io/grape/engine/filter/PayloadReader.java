package io.grape.engine.filter;

import io.grape.model.Parsers;
import io.grape.model.PayloadPath;
import io.grape.model.Payloads;
import io.grape.vectors.model.Row;
import io.grape.vectors.search.StoreView;
import io.grape.vectors.search.WorkMeter;
import java.util.HashSet;
import java.util.Set;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Parses only the required top-level members of stored payloads, and skips the rest. Not thread-safe. */
public final class PayloadReader {
    /** Cost of starting to parse a payload, in the units of a work meter. */
    private static final int BASE_COST = 2048;

    /** Cost of parsing one byte of a payload, in the units of a work meter. */
    public static final int COST_PER_BYTE = 16;

    /** Stored payloads were validated when they were written, so none of the parser's own limits may reject them. */
    private static final Parsers JSON = Parsers.json(StreamReadConstraints.builder()
            .maxNameLength(Integer.MAX_VALUE)
            .maxNumberLength(Integer.MAX_VALUE)
            .build());

    private final Set<String> members = new HashSet<>();
    private final Row stored = new Row();

    /** Creates a reader that requires no member yet. */
    public PayloadReader() {}

    /** Makes the values at {@code path} available in the payloads that are read later. */
    public PayloadReader require(PayloadPath path) {
        members.add(path.member());
        return this;
    }

    /** Returns the required members of a row's payload, and charges the meter. */
    public ObjectNode read(StoreView view, int row, WorkMeter meter) {
        ObjectNode payload = Payloads.empty();
        if (members.isEmpty()) {
            return payload;
        }
        int length = view.read(row, Row.PAYLOAD, stored).length(Row.PAYLOAD);
        if (length > 0) {
            parse(length, payload);
        }
        meter.charge(BASE_COST + (long) COST_PER_BYTE * length);
        return payload;
    }

    private void parse(int length, ObjectNode payload) {
        try (JsonParser parser = JSON.open(stored.array(), stored.offset(Row.PAYLOAD), length)) {
            parser.nextToken();
            // Reads to the end, because the last of several members with the same name is the one that counts.
            for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                parser.nextToken();
                if (members.contains(name)) {
                    payload.set(name, value(parser));
                } else {
                    parser.skipChildren();
                }
            }
        }
    }

    private static JsonNode value(JsonParser parser) {
        JsonNodeFactory nodes = JsonNodeFactory.instance;
        return switch (parser.currentToken()) {
            case VALUE_NULL -> nodes.nullNode();
            case VALUE_STRING -> nodes.stringNode(parser.getString());
            default -> Parsers.readValue(parser);
        };
    }
}
