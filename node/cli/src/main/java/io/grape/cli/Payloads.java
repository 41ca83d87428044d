package io.grape.cli;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Formats payloads for display. */
final class Payloads {
    private Payloads() {}

    /** Returns the payload as one line of JSON. */
    static String json(byte @Nullable [] payload) {
        return payload == null ? "{}" : JsonMapper.shared().readTree(payload).toString();
    }

    /** Returns the payload for a table: its text if that is printable and the only field, or else its JSON. */
    static String text(byte @Nullable [] payload) {
        if (payload == null) {
            return "";
        }
        JsonNode object = JsonMapper.shared().readTree(payload);
        JsonNode text = object.path("text");
        boolean isLabel = object.size() == 1
                && text.isString()
                && text.stringValue().chars().noneMatch(Character::isISOControl);
        return isLabel ? text.stringValue() : object.toString();
    }
}
