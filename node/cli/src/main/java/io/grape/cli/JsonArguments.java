package io.grape.cli;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.platform.file.IoErrors;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads arguments that are a JSON object or array, the name of a JSON file, or {@code -} for standard input. */
final class JsonArguments {
    /** Help text for commands that have such arguments. */
    static final String HELP = "A JSON argument is the text itself, a file name, or - for standard input.";

    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private JsonArguments() {}

    /** Decodes an argument that holds exactly one value. {@code name} identifies the argument in errors. */
    static <T> T one(String name, String argument, Function<JsonNode, T> decoder) {
        List<JsonNode> values = new ArrayList<>();
        read(name, argument, values::add);
        if (values.size() != 1) {
            throw new ArgumentException(name + ": expected one JSON value, but got " + values.size());
        }
        return ArgumentException.parsing(name, () -> decoder.apply(values.getFirst()));
    }

    /**
     * Decodes at least one item, given as JSON Lines, as an array, or as the array in an object's only member.
     *
     * @param member name of that member, as in Qdrant's request bodies; also identifies the items in errors
     */
    static <T> List<T> many(String member, String argument, Function<JsonNode, T> decoder) {
        List<T> items = new ArrayList<>();
        read(member, argument, value -> {
            JsonNode content = value.size() == 1 && value.has(member) ? value.get(member) : value;
            // An array of numbers is one item: a vector.
            boolean isList = content.isArray() && !content.path(0).isNumber();
            for (JsonNode item : isList ? content.values() : List.of(content)) {
                items.add(ArgumentException.parsing(member + "[" + items.size() + "]", () -> decoder.apply(item)));
            }
        });
        if (items.isEmpty()) {
            throw new ArgumentException("the input has no " + member + "; give at least one");
        }
        return items;
    }

    /**
     * Rejects members that a decoder ignored, as it must for Qdrant's clients. Here they are most likely misspelt.
     *
     * @param encoded the decoded value, encoded again
     */
    static void rejectIgnored(JsonNode given, JsonNode encoded) {
        given.forEachEntry((name, value) -> {
            boolean isEmpty = value.isNull() || (value.isContainer() && value.isEmpty());
            if (!isEmpty && !encoded.has(name)) {
                throw ModelException.malformed(
                        "member " + Checks.quote(name) + " has no effect here; correct or remove it");
            }
        });
    }

    private static void read(String name, String argument, Consumer<JsonNode> consumer) {
        try (InputStream input = open(argument);
                JsonParser parser = ArgumentException.parsing(name, () -> JSON.createParser(input))) {
            while (ArgumentException.parsing(name, () -> parser.nextToken() != null)) {
                consumer.accept(ArgumentException.<JsonNode>parsing(name, () -> JSON.readTree(parser)));
            }
        } catch (IOException fault) {
            throw new GrapeException(
                    ErrorCode.IO_FAILURE,
                    name + ": '" + argument + "' is neither a JSON object or array nor a readable file: "
                            + IoErrors.reason(fault),
                    fault);
        }
    }

    private static InputStream open(String argument) throws IOException {
        String text = argument.strip();
        if (text.startsWith("{") || text.startsWith("[")) {
            return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
        }
        return text.equals("-") ? System.in : Files.newInputStream(Path.of(argument));
    }
}
