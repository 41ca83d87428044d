package io.grape.ingest.format;

import io.grape.mapping.MappingException;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;

/** Reads one JSON object or array per line. A malformed line does not affect the others. */
final class JsonLinesTable implements Table {
    private final LineReader lines;
    private @Nullable String schema;

    JsonLinesTable(OpenFile file) throws IOException {
        lines = new LineReader(file.text());
    }

    @Override
    public @Nullable Map<String, @Nullable Object> next() throws IOException {
        if (!lines.nextNonBlank()) {
            return null;
        }
        try (JsonParser parser = JsonValues.JSON.createParser(lines.bytes(), 0, lines.length())) {
            Map<String, @Nullable Object> row = JsonValues.row(JsonValues.read(parser));
            if (parser.nextToken() != null) {
                throw new MappingException("trailing content after the JSON value");
            }
            if (row.remove(ExportFile.SCHEMA_KEY) instanceof String declared) {
                schema = declared;
            }
            return row;
        } catch (JacksonException invalid) {
            throw new MappingException("invalid JSON: " + invalid.getOriginalMessage());
        }
    }

    @Override
    public boolean skip() throws IOException {
        return lines.nextNonBlank();
    }

    @Override
    public long line() {
        return lines.lineNumber();
    }

    @Override
    public @Nullable String schema() {
        return schema;
    }
}
