package io.grape.node.reference;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.PayloadPath;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** JSON as maps, lists, longs, doubles, strings, booleans and null. Edits return copies. */
final class NaiveJson {

    private NaiveJson() {}

    static Object of(JsonNode node) {
        if (node.isObject()) {
            Map<Object, Object> members = new TreeMap<>();
            node.properties().forEach(member -> members.put(member.getKey(), of(member.getValue())));
            return members;
        }
        return switch (node.getNodeType()) {
            case ARRAY -> node.valueStream().map(NaiveJson::of).toList();
            case NUMBER -> node.isIntegralNumber() ? (Object) node.longValue() : (Object) node.doubleValue();
            case STRING -> node.stringValue();
            case BOOLEAN -> node.booleanValue();
            default -> null;
        };
    }

    static List<Object> valuesAt(Object root, PayloadPath path) {
        Stream<Object> values = Stream.of(root);
        for (PayloadPath.Step step : path.steps()) {
            values = values.flatMap(value -> switch (step) {
                case PayloadPath.Key(String name) ->
                    object(value).containsKey(name) ? Stream.of(object(value).get(name)) : Stream.empty();
                case PayloadPath.Index(int index) ->
                    array(value).stream().skip(index).limit(1);
                case PayloadPath.Each _ -> array(value).stream();
            });
        }
        return values.toList();
    }

    /** Returns the values at a path, with one level of arrays flattened. */
    static Stream<Object> elementsAt(Object root, PayloadPath path) {
        return valuesAt(root, path).stream()
                .flatMap(value -> value instanceof List<?> list ? list.stream() : Stream.of(value));
    }

    static Object merge(Object target, Object members) {
        Map<Object, Object> merged = object(target);
        object(members).forEach((name, value) -> merged.compute(name, (_, _) -> value));
        return merged;
    }

    static Object increment(Object value, Number delta) {
        require(value == null || value instanceof Number);
        Number number = value == null ? (Number) 0L : (Number) value;
        if (number instanceof Long a && delta instanceof Long b) {
            require((a + b < a) == (b < 0));
            return a + b;
        }
        return number.doubleValue() + delta.doubleValue();
    }

    static Object append(Object value, List<JsonNode> added) {
        require(value == null || value instanceof List);
        return Stream.concat(array(value).stream(), added.stream().map(NaiveJson::of))
                .toList();
    }

    /** Changes the values at a path. A mismatch on the way fails if {@code strict}, and is overwritten otherwise. */
    static Object edit(Object value, List<PayloadPath.Step> path, boolean strict, UnaryOperator<Object> change) {
        if (path.isEmpty()) {
            return change.apply(value);
        }
        PayloadPath.Step step = path.getFirst();
        require(!strict || canEnter(value, step) || value == null);
        require(!strict
                || !(step instanceof PayloadPath.Index(int index))
                || index < array(value).size());
        return mapChildren(value, step, child -> edit(child, path.subList(1, path.size()), strict, change));
    }

    static Object delete(Object value, List<PayloadPath.Step> path) {
        PayloadPath.Step step = path.getFirst();
        if (!canEnter(value, step)
                || (step instanceof PayloadPath.Key key && !object(value).containsKey(key.name()))) {
            return value;
        }
        if (path.size() > 1) {
            return mapChildren(value, step, child -> delete(child, path.subList(1, path.size())));
        }
        return switch (step) {
            case PayloadPath.Key(String name) -> merge(value, Collections.singletonMap(name, null));
            case PayloadPath.Index _ -> value;
            case PayloadPath.Each _ -> List.of();
        };
    }

    private static boolean canEnter(Object value, PayloadPath.Step step) {
        return step instanceof PayloadPath.Key ? value instanceof Map : value instanceof List;
    }

    private static Object mapChildren(Object value, PayloadPath.Step step, UnaryOperator<Object> change) {
        if (step instanceof PayloadPath.Key(String name)) {
            Map<Object, Object> members = object(value);
            members.put(name, change.apply(members.get(name)));
            return members;
        }
        List<?> elements = array(value);
        return IntStream.range(0, elements.size())
                .mapToObj(i -> step instanceof PayloadPath.Index(int index) && index != i
                        ? elements.get(i)
                        : change.apply(elements.get(i)))
                .toList();
    }

    private static Map<Object, Object> object(Object value) {
        return value instanceof Map<?, ?> members ? new TreeMap<>(members) : new TreeMap<>();
    }

    static List<?> array(Object value) {
        return value instanceof List<?> elements ? elements : List.of();
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new GrapeException(ErrorCode.PAYLOAD_CONFLICT, "rejected by the model");
        }
    }
}
