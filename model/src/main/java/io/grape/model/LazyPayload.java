package io.grape.model;

import java.util.AbstractMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A stored payload that is parsed on first use. Like any node, it may be read by several threads. */
@SuppressWarnings("serial") // Jackson serializes every node as its JSON text.
final class LazyPayload extends ObjectNode {
    LazyPayload(byte[] json) {
        super(JsonNodeFactory.instance, new Members(json));
    }

    /** Returns the text, or null once the members have been exposed and so may have changed. */
    byte @Nullable [] unparsed() {
        return ((Members) _children).json;
    }

    private static final class Members extends AbstractMap<String, JsonNode> {
        private final Map<String, JsonNode> members = new LinkedHashMap<>();
        private volatile byte @Nullable [] json;

        Members(byte[] json) {
            this.json = json;
        }

        private synchronized Map<String, JsonNode> parsed() {
            byte[] text = json;
            if (text != null) {
                Payloads.parse(text).forEachEntry(members::put);
                json = null;
            }
            return members;
        }

        @Override
        public Set<Map.Entry<String, JsonNode>> entrySet() {
            return parsed().entrySet();
        }

        @Override
        public boolean containsKey(Object name) {
            return parsed().containsKey(name);
        }

        @Override
        public @Nullable JsonNode get(Object name) {
            return parsed().get(name);
        }

        @Override
        public @Nullable JsonNode put(String name, JsonNode value) {
            return parsed().put(name, value);
        }

        @Override
        public @Nullable JsonNode remove(Object name) {
            return parsed().remove(name);
        }
    }
}
