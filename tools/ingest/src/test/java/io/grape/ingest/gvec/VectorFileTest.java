package io.grape.ingest.gvec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VectorFileTest {
    private static final float[][] ROWS = {{1.5f, -2, 0.25f}, {0, 0.001f, 1000}};

    @TempDir
    private Path directory;

    private Path file;

    @BeforeEach
    void writeFile() throws IOException {
        file = directory.resolve("small.gvec");
        Files.write(file, VectorFiles.encode(List.of("eerste", "tweede \u00e9"), ROWS));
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
    void detectsBitFlipAtEveryOffset() throws IOException {
        byte[] original = Files.readAllBytes(file);
        for (int i = 0; i < original.length; i++) {
            byte[] corrupted = original.clone();
            corrupted[i] ^= 0x10;
            Files.write(file, corrupted);
            assertThatThrownBy(() -> VectorFile.open(file))
                    .as("byte %d", i)
                    .isInstanceOfSatisfying(
                            GrapeException.class,
                            rejection -> assertThat(rejection.code())
                                    .isIn(ErrorCode.DATA_CORRUPT, ErrorCode.DATA_FORMAT_UNSUPPORTED));
        }
    }

    @Test
    void detectsTruncationAtEveryLength() throws IOException {
        byte[] original = Files.readAllBytes(file);
        for (int length = 0; length < original.length; length++) {
            Files.write(file, Arrays.copyOf(original, length));
            assertCorrupt("truncated to " + length);
        }
    }

    @Test
    void rejectsNewerFormatVersion() throws IOException {
        rewrite(bytes -> bytes.putInt(VectorFile.FORMAT_VERSION_OFFSET, 2));
        assertThatThrownBy(() -> VectorFile.open(file))
                .isInstanceOfSatisfying(
                        GrapeException.class,
                        rejection -> assertThat(rejection.code()).isEqualTo(ErrorCode.DATA_FORMAT_UNSUPPORTED))
                .hasMessageContaining("format version 2");
    }

    @Test
    void rejectsInconsistentFieldsDespiteValidChecksum() throws IOException {
        byte[] original = Files.readAllBytes(file);
        List<Consumer<ByteBuffer>> corruptions = List.of(
                bytes -> bytes.putInt(VectorFile.FORMAT_VERSION_OFFSET, 0),
                bytes -> bytes.putInt(VectorFile.ENCODING_OFFSET, 3),
                bytes -> bytes.putInt(VectorFile.ENCODING_OFFSET, 1),
                bytes -> bytes.putInt(VectorFile.COUNT_OFFSET, 0),
                bytes -> bytes.putInt(VectorFile.COUNT_OFFSET, -1),
                bytes -> bytes.putInt(VectorFile.COUNT_OFFSET, Integer.MAX_VALUE),
                bytes -> bytes.putInt(VectorFile.DIMENSION_OFFSET, 0),
                bytes -> bytes.putInt(VectorFile.DIMENSION_OFFSET, 65_537),
                bytes -> bytes.putLong(VectorFile.LABELS_OFFSET_OFFSET, 65),
                bytes -> bytes.putLong(VectorFile.FILE_LENGTH_OFFSET, 1),
                bytes -> bytes.put(64 + 24, (byte) 200),
                bytes -> bytes.put(64 + 24, (byte) 0),
                bytes -> bytes.put(64 + 25, (byte) 0xFF),
                bytes -> bytes.putInt(VectorFile.COUNT_OFFSET, 1).putInt(VectorFile.DIMENSION_OFFSET, 6),
                // With 36 bytes of rows instead of 24, the remaining space cannot hold one label per row.
                bytes -> bytes.putInt(VectorFile.COUNT_OFFSET, 9)
                        .putInt(VectorFile.DIMENSION_OFFSET, 1)
                        .putLong(VectorFile.LABELS_OFFSET_OFFSET, 64 + 36));
        for (int i = 0; i < corruptions.size(); i++) {
            Files.write(file, original);
            rewrite(corruptions.get(i));
            assertCorrupt("corruption " + i);
        }
    }

    @Test
    void missingFileThrowsIoException() {
        assertThatThrownBy(() -> VectorFile.open(directory.resolve("absent"))).isInstanceOf(IOException.class);
    }

    @Test
    void rejectsInvalidRowIndexAndTargetLength() throws IOException {
        try (VectorFile reader = VectorFile.open(file)) {
            assertThatThrownBy(() -> reader.vector(2, new float[3])).isInstanceOf(IndexOutOfBoundsException.class);
            assertThatThrownBy(() -> reader.vector(-1, new float[3])).isInstanceOf(IndexOutOfBoundsException.class);
            assertThatThrownBy(() -> reader.vector(0, new float[4])).hasMessageContaining("4 dimensions");
        }
    }

    private void assertCorrupt(String description) {
        assertThatThrownBy(() -> VectorFile.open(file))
                .as(description)
                .isInstanceOfSatisfying(
                        GrapeException.class,
                        rejection -> assertThat(rejection.code()).isEqualTo(ErrorCode.DATA_CORRUPT))
                .hasMessageContaining(file.toString());
    }

    private void rewrite(Consumer<ByteBuffer> change) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        ByteBuffer buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        change.accept(buffer);
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, bytes.length - 4);
        buffer.putInt(bytes.length - 4, (int) crc.getValue());
        Files.write(file, bytes);
    }

    private static float[] row(VectorFile file, int row) {
        float[] target = new float[file.dimension()];
        file.vector(row, target);
        return target;
    }
}
