package io.grape.ingest.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the Parquet reader with fixtures from an independent implementation, hyparquet-writer 0.17. They cover Snappy
 * (300 rows in row groups of 128), gzip with lists of doubles, scalar columns, a file marked as zstd, and a file
 * without numeric columns.
 */
class ParquetFormatTest {
    @TempDir
    Path directory;

    private Path file(String name) throws IOException {
        return Files.write(directory.resolve(name), InputFiles.parquet(name));
    }

    @Test
    void readsListVectorWithIdAndPayload() throws IOException {
        Path path = file("lists-snappy.parquet");

        assertThat(InputFormat.detect(path)).isEqualTo(InputFormat.PARQUET);
        assertThat(Rows.dimension(path)).isEqualTo(3);
        List<Rows.Row> rows = Rows.read(path, ReadOptions.DEFAULTS);
        assertThat(rows).hasSize(300);
        assertThat(rows.get(150))
                .isEqualTo(new Rows.Row(150, 0, 1150, Rows.floats(150, 150.5f, -150), "{\"text\":\"row 150\"}", ""));
        assertThat(rows.get(151).payload()).isEmpty();
        assertThat(rows.get(7).reason()).contains("column 'vector' is null");
        assertThat(rows.get(8).reason()).contains("element 1 is null");
        assertThat(rows.get(9).vector()).isEmpty();
    }

    @Test
    void refusesRowGroupWhoseColumnsExceedTheHeap() throws IOException {
        try (OpenFile file = new OpenFile(file("lists-snappy.parquet"))) {
            ParquetTable table = new ParquetTable(file, ReadOptions.DEFAULTS);
            assertThatThrownBy(() -> table.requireHeap(1000))
                    .hasMessageContainingAll("128 rows", "GRAPE_JAVA_OPTS=-Xmx1g");
        }
    }

    @Test
    void skipsRows() throws IOException {
        List<Rows.Row> rows = Rows.read(file("lists-snappy.parquet"), ReadOptions.DEFAULTS, 200);

        assertThat(rows).hasSize(100);
        assertThat(rows.getFirst().number()).isEqualTo(200);
        assertThat(rows.getFirst().id()).isEqualTo(1200);
    }

    @Test
    void readsDoublesAndGeneratesMissingIds() throws IOException {
        Path path = file("lists-double-gzip.parquet");

        List<Rows.Row> rows = Rows.read(path, Rows.options(null, null, null, null, null, 40));

        assertThat(rows)
                .containsExactly(
                        new Rows.Row(0, 0, 40, Rows.floats(1, 2), "", ""),
                        new Rows.Row(1, 0, 41, Rows.floats(3, 4.5f), "", ""));
    }

    @Test
    void readsScalarColumnsAndStringIds() throws IOException {
        List<Rows.Row> rows = Rows.read(file("columns.parquet"), ReadOptions.DEFAULTS);

        assertThat(rows.getFirst()).isEqualTo(new Rows.Row(0, 0, 7, Rows.floats(1, 0.5f, -1), "", ""));
        assertThat(rows.get(1).idHigh()).isEqualTo(0x123e4567e89b12d3L);
        assertThat(rows.get(2).payload()).isEqualTo("{\"id\":\"x\"}");
    }

    @Test
    void rejectsUnreadableFilesWithReason() throws IOException {
        assertRejected(file("zstd.parquet"), ReadOptions.DEFAULTS, ErrorCode.DATA_CORRUPT, "PARQUET");
        assertRejected(file("no-vector.parquet"), ReadOptions.DEFAULTS, ErrorCode.INVALID_CONFIGURATION, "words");
        assertRejected(
                file("columns.parquet"),
                Rows.options(null, null, "embedding", null, null, 0),
                ErrorCode.INVALID_CONFIGURATION,
                "embedding");
        byte[] valid = InputFiles.parquet("lists-snappy.parquet");
        Path truncated = Files.write(directory.resolve("cut.parquet"), Arrays.copyOf(valid, valid.length / 2));
        assertRejected(truncated, ReadOptions.DEFAULTS, ErrorCode.DATA_CORRUPT, "cut.parquet");
    }

    private static void assertRejected(Path path, ReadOptions options, ErrorCode code, String text) {
        assertThatThrownBy(() -> Rows.read(path, options))
                .isInstanceOfSatisfying(
                        GrapeException.class,
                        rejection -> assertThat(rejection.code()).isEqualTo(code))
                .hasMessageContainingAll(path.toString(), text);
    }
}
