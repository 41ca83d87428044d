package io.grape.cli.ingest.format;

import io.grape.codecs.sbe.ErrorCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Reads JSON Lines. Each line is an object with the fields vector, id and payload, or a bare vector array.
 *
 * <p>Blank lines are skipped. A malformed
 * line produces a rejected row, and reading continues.
 */
final class JsonLinesSource implements RowSource {
    private final JsonFactory json = new JsonFactory();
    private final CountingInput input;
    private final LineReader lines;
    private final long firstId;
    private final String idField;
    private final boolean idRequired;
    private final String vectorField;
    private final String payloadField;
    private long row;

    JsonLinesSource(Path path, ReadOptions options) throws IOException {
        this.firstId = options.firstId();
        this.idRequired = options.idColumn() != null;
        this.idField = Objects.requireNonNullElse(options.idColumn(), "id");
        this.vectorField = Objects.requireNonNullElse(options.vectorColumn(), "vector");
        this.payloadField = Objects.requireNonNullElse(options.payloadColumn(), "payload");
        this.input = new CountingInput(path);
        this.lines = new LineReader(input);
    }

    private boolean nextLine() throws IOException {
        boolean found = lines.next();
        while (found && lines.isBlank()) {
            found = lines.next();
        }
        return found;
    }

    @Override
    public boolean next(InputRow target) throws IOException {
        if (!nextLine()) {
            return false;
        }
        target.reset(row++, lines.lineNumber(), firstId);
        target.expectId();
        if (lines.isTooLong()) {
            target.reject(ErrorCode.MALFORMED_MESSAGE, "the line is longer than " + LineReader.MAX_LENGTH + " bytes");
            return true;
        }
        try (JsonParser parser = json.createParser(ObjectReadContext.empty(), lines.bytes(), 0, lines.length())) {
            parse(parser, target);
            if (target.isValid() && parser.nextToken() != null) {
                target.reject(ErrorCode.MALFORMED_MESSAGE, "trailing content after the JSON value");
            }
        } catch (JacksonException malformed) {
            target.reject(ErrorCode.MALFORMED_MESSAGE, "invalid JSON: " + malformed.getOriginalMessage());
        }
        return true;
    }

    private void parse(JsonParser parser, InputRow target) {
        JsonToken first = parser.nextToken();
        if (first == JsonToken.START_ARRAY) {
            target.useGeneratedId();
            readVector(parser, target);
            return;
        }
        if (first != JsonToken.START_OBJECT) {
            target.reject(ErrorCode.MALFORMED_MESSAGE, "expected a JSON object or array");
            return;
        }
        boolean hasId = false;
        boolean hasVector = false;
        while (target.isValid() && parser.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = parser.currentName();
            JsonToken value = parser.nextToken();
            if (name.equals(vectorField)) {
                hasVector = true;
                target.clearVector();
                if (value == JsonToken.START_ARRAY) {
                    readVector(parser, target);
                } else {
                    target.reject(ErrorCode.MALFORMED_MESSAGE, "'" + vectorField + "' is not an array");
                }
            } else if (name.equals(idField)) {
                hasId = true;
                readId(parser, value, target);
            } else if (name.equals(payloadField)) {
                target.payload(readPayload(parser, value));
            } else {
                parser.skipChildren();
            }
        }
        if (!hasVector) {
            target.reject(ErrorCode.MALFORMED_MESSAGE, "missing field '" + vectorField + "'");
        }
        if (idRequired && !hasId) {
            target.reject(ErrorCode.MALFORMED_MESSAGE, "missing field '" + idField + "'");
        }
        if (!hasId && target.isValid()) {
            target.useGeneratedId();
        }
    }

    private static void readVector(JsonParser parser, InputRow target) {
        JsonToken token = parser.nextToken();
        while (token != JsonToken.END_ARRAY) {
            if (token == null || !token.isNumeric()) {
                target.reject(
                        ErrorCode.MALFORMED_MESSAGE,
                        "vector element " + target.dimension() + " is " + token + ", expected a number");
                return;
            }
            target.add((float) parser.getDoubleValue());
            token = parser.nextToken();
        }
    }

    private void readId(JsonParser parser, @Nullable JsonToken value, InputRow target) {
        if (value == JsonToken.VALUE_NUMBER_INT || value == JsonToken.VALUE_STRING) {
            PointIds.parse(parser.getString(), target);
        } else {
            target.reject(ErrorCode.MALFORMED_MESSAGE, "'" + idField + "' must be an integer or a string");
        }
    }

    private byte @Nullable [] readPayload(JsonParser parser, @Nullable JsonToken value) {
        if (value == null || value == JsonToken.VALUE_NULL) {
            return null;
        }
        if (value == JsonToken.VALUE_STRING) {
            return parser.getString().getBytes(StandardCharsets.UTF_8);
        }
        int from = (int) parser.currentTokenLocation().getByteOffset();
        parser.skipChildren();
        parser.getString();
        int to = (int) parser.currentLocation().getByteOffset();
        return Arrays.copyOfRange(lines.bytes(), from, to);
    }

    @Override
    public void skip(long count) throws IOException {
        for (long i = 0; i < count && nextLine(); i++) {
            row++;
        }
    }

    @Override
    public double progress() {
        return input.fraction();
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
