package io.grape.gateway.core;

import io.grape.model.json.PackedArray;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** Estimates the heap for the ids, points and paths of a request, which are far larger than their JSON nodes. */
public final class DecodedSize {
    /** Members that stay trees or become primitive arrays. */
    private static final Set<String> COMPACT = Set.of("payload", "payloads", "values", "indices", "text");

    private static final Set<String> VECTORS = Set.of("vector", "vectors", "query", "nearest");
    private static final int ELEMENT_BYTES = 400;
    private static final int PATH_STEP_BYTES = 96;

    private DecodedSize() {}

    /** Returns the estimated bytes that decoding and routing a request body add to its tree. */
    public static long of(JsonNode body) {
        return of("", body);
    }

    private static long of(String name, JsonNode node) {
        if (node instanceof PackedArray || COMPACT.contains(name) || (node.isArray() && VECTORS.contains(name))) {
            return 0;
        }
        if (node.isString()) {
            String text = node.stringValue();
            long steps = 0;
            for (int i = 0; i < text.length(); i++) {
                steps += text.charAt(i) == '.' || text.charAt(i) == '[' ? 1 : 0;
            }
            return PATH_STEP_BYTES * steps;
        }
        long bytes = 0;
        for (Map.Entry<String, JsonNode> member : node.properties()) {
            boolean isNamedVector = name.equals("vector") || name.equals("vectors");
            bytes += isNamedVector ? 0 : of(member.getKey(), member.getValue());
        }
        for (int i = 0; node.isArray() && i < node.size(); i++) {
            bytes += node.get(i).isFloatingPointNumber() ? 0 : ELEMENT_BYTES + of("", node.get(i));
        }
        return bytes;
    }
}
