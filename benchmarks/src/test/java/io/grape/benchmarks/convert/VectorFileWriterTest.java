package io.grape.benchmarks.convert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.ingest.gvec.VectorEncoding;
import io.grape.ingest.gvec.VectorFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VectorFileWriterTest {
    private static final float[][] ROWS = {{1.5f, -2, 0.25f}, {0, 0.001f, 1000}};

    @TempDir
    private Path directory;

    private Path file;

    @BeforeEach
    void writeFile() throws IOException {
        file = directory.resolve("small.gvec");
        write(file, VectorEncoding.FLOAT32, ROWS);
    }

    @Test
    void float32RoundTripsExactly() throws IOException {
        try (VectorFile reader = VectorFile.open(file)) {
            assertThat(reader.count()).isEqualTo(2);
            assertThat(reader.dimension()).isEqualTo(3);
            assertThat(reader.encoding()).isEqualTo(VectorEncoding.FLOAT32);
            assertThat(reader.label(1)).isEqualTo("tweede \u00e9");
            assertThat(row(reader, 0)).containsExactly(ROWS[0]);
            assertThat(row(reader, 1)).containsExactly(ROWS[1]);
        }
    }

    @Test
    void int16RoundTripsWithinHalfStep() throws IOException {
        VectorFileWriter.Summary summary = write(file, VectorEncoding.INT16_SCALED, ROWS);
        try (VectorFile reader = VectorFile.open(file)) {
            for (int i = 0; i < ROWS.length; i++) {
                float[] actual = row(reader, i);
                for (int j = 0; j < actual.length; j++) {
                    float largest = i == 0 ? 2 : 1000;
                    assertThat(Math.abs(actual[j] - ROWS[i][j])).isLessThanOrEqualTo(largest / 32767 * 0.501f);
                }
            }
        }
        // In a row that contains 1000, the value 0.001 is quantized to zero.
        assertThat(summary.maxError()).isBetween(0.0009, 0.0011);
    }

    @Test
    void int16PreservesZeroRow() throws IOException {
        write(file, VectorEncoding.INT16_SCALED, new float[][] {{0, 0, 0}, {0, 0, 1}});
        try (VectorFile reader = VectorFile.open(file)) {
            assertThat(row(reader, 0)).containsExactly(0, 0, 0);
        }
    }

    @Test
    void uint8RoundTripsBytesAndRejectsOtherValues() throws IOException {
        write(file, VectorEncoding.UINT8, new float[][] {{0, 128, 255}, {1, 2, 3}});
        try (VectorFile reader = VectorFile.open(file)) {
            assertThat(row(reader, 0)).containsExactly(0, 128, 255);
        }
        assertThatThrownBy(() -> write(file, VectorEncoding.UINT8, new float[][] {{0, 1.5f, 2}, {1, 2, 3}}))
                .hasMessageContaining("1.5");
        assertThatThrownBy(() -> write(file, VectorEncoding.UINT8, new float[][] {{0, 256, 2}, {1, 2, 3}}))
                .hasMessageContaining("256");
    }

    @Test
    void closeDeletesUnfinishedFile() throws IOException {
        Path target = directory.resolve("unfinished.gvec");
        try (VectorFileWriter writer =
                VectorFileWriter.create(target, VectorEncoding.FLOAT32, List.of("one", "two"), 3)) {
            writer.add(ROWS[0]);
            assertThatThrownBy(writer::finish).hasMessageContaining("expected 2 rows, got 1");
            assertThatThrownBy(() -> writer.add(new float[2])).hasMessageContaining("2 dimensions");
        }
        try (var files = Files.list(directory)) {
            assertThat(files).containsExactly(file);
        }
    }

    @Test
    void writerRejectsInvalidLabelsAndDimension() {
        Path target = directory.resolve("refused.gvec");
        assertThatThrownBy(() -> VectorFileWriter.create(target, VectorEncoding.FLOAT32, List.of(), 3))
                .hasMessageContaining("0 labels");
        assertThatThrownBy(() -> VectorFileWriter.create(target, VectorEncoding.FLOAT32, List.of("one"), 65_537))
                .hasMessageContaining("65537");
        assertThatThrownBy(() -> VectorFileWriter.create(target, VectorEncoding.FLOAT32, List.of("x".repeat(256)), 3))
                .hasMessageContaining("256");
    }

    private static float[] row(VectorFile file, int row) {
        float[] target = new float[file.dimension()];
        file.vector(row, target);
        return target;
    }

    private static VectorFileWriter.Summary write(Path file, VectorEncoding encoding, float[][] rows)
            throws IOException {
        try (VectorFileWriter writer =
                VectorFileWriter.create(file, encoding, List.of("eerste", "tweede \u00e9"), rows[0].length)) {
            for (float[] row : rows) {
                writer.add(row);
            }
            return writer.finish();
        }
    }
}
