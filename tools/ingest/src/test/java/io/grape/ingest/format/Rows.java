package io.grape.ingest.format;

import io.grape.mapping.MappingOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** Reads whole files for tests. */
final class Rows {
    /** Copy of a parsed row. */
    record Row(long number, long idHigh, long id, List<Float> vector, String payload, String reason) {}

    private Rows() {}

    static ReadOptions options(
            InputFormat format, String id, String vector, String payload, String dataset, long firstId) {
        return new ReadOptions(
                format,
                new MappingOptions(id, false, vector == null ? List.of() : List.of(vector), payload, List.of()),
                dataset,
                null,
                firstId == 0 ? null : firstId);
    }

    static int dimension(Path file) throws IOException {
        return Inputs.inspect(List.of(file), ReadOptions.DEFAULTS)
                .vectors()
                .getFirst()
                .dimension();
    }

    static List<Row> read(Path file, ReadOptions options) throws IOException {
        return read(file, options, 0);
    }

    static List<Row> read(Path file, ReadOptions options, long skip) throws IOException {
        List<Row> rows = new ArrayList<>();
        try (RowSource source =
                Inputs.inspect(List.of(file), options).open(Objects.requireNonNullElse(options.firstId(), 0L))) {
            source.skip(skip);
            InputRow row = new InputRow();
            while (source.next(row)) {
                List<Float> vector = new ArrayList<>();
                for (float component : row.vector()) {
                    vector.add(component);
                }
                byte[] payload = row.payload();
                rows.add(new Row(
                        row.number(),
                        row.hasId() ? row.id().high() : 0,
                        row.hasId() ? row.id().low() : 0,
                        row.isValid() ? vector : List.of(),
                        payload == null ? "" : new String(payload, StandardCharsets.UTF_8),
                        row.reason()));
            }
        }
        return rows;
    }

    static List<Float> floats(float... values) {
        Float[] boxed = new Float[values.length];
        Arrays.setAll(boxed, i -> values[i]);
        return List.of(boxed);
    }
}
