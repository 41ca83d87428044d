package io.grape.ingest.format;

import io.grape.mapping.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * The shape of a JSON value of any size.
 *
 * @param path names that lead to the value from the root
 * @param token the value's first token
 * @param offset position of that token in the text, in bytes
 * @param size number of members or elements
 * @param bytes length in the text
 * @param keysHash hash of an object's names, in order
 * @param children the first members or elements
 */
record JsonOutline(
        List<String> path,
        JsonToken token,
        long offset,
        long size,
        long bytes,
        long keysHash,
        List<JsonOutline> children) {
    /** Number of children kept at each depth. */
    private static final int[] MAX_CHILDREN = {4096, 64, 64, 16, 4, 4, 2};

    private static final int MAX_NODES = 100_000;

    /** An object with more matrices than this holds one for each row, not one for each column. */
    private static final int MAX_MATRIX_COLUMNS = 8;

    /** Consumes the value that starts at the parser's current token. */
    static JsonOutline read(JsonParser parser) {
        return read(parser, List.of(), new int[] {MAX_NODES});
    }

    private static JsonOutline read(JsonParser parser, List<String> path, int[] budget) {
        JsonToken token = parser.currentToken();
        long start = parser.currentTokenLocation().getByteOffset();
        List<JsonOutline> children = new ArrayList<>();
        long size = 0;
        long keysHash = 0;
        int limit = path.size() < MAX_CHILDREN.length ? MAX_CHILDREN[path.size()] : 0;
        for (; token.isStructStart() && !parser.nextValue().isStructEnd(); size++) {
            String name = token == JsonToken.START_OBJECT ? parser.currentName() : "";
            keysHash = keysHash * 1_000_003 + name.hashCode();
            boolean isComponent = token == JsonToken.START_ARRAY
                    && size > 1
                    && parser.currentToken().isScalarValue();
            if (size < limit && !isComponent && (budget[0] > 0 || !path.isEmpty())) {
                budget[0]--;
                children.add(read(
                        parser, Stream.concat(path.stream(), Stream.of(name)).toList(), budget));
            } else {
                parser.skipChildren();
            }
        }
        parser.finishToken();
        return new JsonOutline(
                path, token, start, size, parser.currentLocation().getByteOffset() - start, keysHash, children);
    }

    String name() {
        return path.isEmpty() ? "" : path.getLast();
    }

    /** Returns the path in the syntax of {@code --dataset}. */
    String location() {
        return String.join("/", path);
    }

    boolean isObject() {
        return token == JsonToken.START_OBJECT;
    }

    boolean isVector() {
        return !isObject() && hasOnlyNumbers();
    }

    private boolean hasOnlyNumbers() {
        return !children.isEmpty() && children.stream().allMatch(child -> child.token.isNumeric());
    }

    boolean hasVector() {
        return isVector() || children.stream().anyMatch(JsonOutline::hasVector);
    }

    /** Returns whether this is an object whose names are all numbers, like the index of pandas. */
    boolean isIndexed() {
        return isObject() && size > 0 && children.stream().allMatch(child -> Values.isNumeric(child.name()));
    }

    /** Returns whether the children of both values correspond to each other. */
    boolean isParallelTo(JsonOutline other) {
        return token == other.token && size == other.size && keysHash == other.keysHash;
    }

    /** Returns the arrays and maps within this value whose children could be rows. */
    List<JsonOutline> tables() {
        if (!isObject()) {
            return hasVector() && !isVector() ? List.of(this) : List.of();
        }
        if (isFrame()) {
            return children;
        }
        List<JsonOutline> nested =
                children.stream().flatMap(child -> child.tables().stream()).toList();
        List<JsonOutline> filled = children.stream()
                .filter(child -> child.token.isStructStart() ? child.size > 0 : child.token != JsonToken.VALUE_NULL)
                .toList();
        return !filled.isEmpty() && areRows(filled) && (filled.size() > 1 || nested.isEmpty()) ? List.of(this) : nested;
    }

    /** Recognises the default of pandas, {column: {index: value}}. If all cells are numbers, the columns are numbered. */
    private boolean isFrame() {
        if (size < 2
                || children.size() < size
                || !children.stream().allMatch(child -> child.isObject() && child.isParallelTo(children.getFirst()))) {
            return false;
        }
        if (children.stream().allMatch(JsonOutline::hasOnlyNumbers)) {
            return children.stream()
                                    .filter(child -> child.name().matches(".*\\d|."))
                                    .count()
                            * 2
                    > size;
        }
        return children.getFirst().isIndexed();
    }

    private static boolean areRows(List<JsonOutline> members) {
        if (members.stream().allMatch(JsonOutline::isObject)) {
            return members.stream()
                                    .filter(member ->
                                            member.hasVector() || (member.isIndexed() && member.hasOnlyNumbers()))
                                    .count()
                            * 3
                    > members.size() * 2L;
        }
        return members.stream().allMatch(JsonOutline::isVector)
                || members.stream()
                        .allMatch(member -> !member.isObject()
                                && (member.size == 1 || members.size() > MAX_MATRIX_COLUMNS)
                                && member.children.stream().anyMatch(JsonOutline::isVector));
    }
}
