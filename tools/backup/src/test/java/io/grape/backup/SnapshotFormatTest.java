package io.grape.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.bulk.EncodedRow;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.PointId;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.Metric;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFormatTest {
    private static final int HEADER_BYTES = 12;

    @TempDir
    private Path directory;

    private static EncodedRow row(long id, int bytes) {
        return new DecodedRow(PointId.of(id), 1, Map.of(0, ByteBuffer.allocate(bytes))).encode();
    }

    private static byte[] encode(EncodedRow... rows) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotFormat.Encoder encoder = SnapshotFormat.Encoder.start(out);
        encoder.add(List.of(rows));
        encoder.finish(CollectionDefinition.of(1, "films", 1, Metric.DOT));
        return out.toByteArray();
    }

    private List<EncodedRow> decode(byte[] bytes) throws IOException {
        Path path = Files.write(Files.createTempFile(directory, "", ""), bytes);
        try (FileChannel file = FileChannel.open(path)) {
            List<EncodedRow> rows = new ArrayList<>();
            for (Manifest.Range range : SnapshotFormat.scan(file).ranges()) {
                rows.addAll(SnapshotFormat.rows(file, range));
            }
            return rows;
        }
    }

    private void assertRejected(byte[] bytes, String reason) {
        assertThatThrownBy(() -> decode(bytes))
                .hasMessageContaining(reason)
                .isInstanceOfSatisfying(
                        GrapeException.class,
                        failure -> assertThat(failure.code()).isEqualTo(ErrorCode.BAD_REQUEST));
    }

    private static byte[] splice(byte[] head, int headBytes, byte[] tail, int tailOffset) {
        byte[] bytes = Arrays.copyOf(head, headBytes + tail.length - tailOffset);
        System.arraycopy(tail, tailOffset, bytes, headBytes, tail.length - tailOffset);
        return bytes;
    }

    @Test
    void rowsSurviveInAnyNumberOfFrames() throws IOException {
        EncodedRow[] rows = {row(0, 4), row(1, 3 << 20), row(2, 2 << 20), row(3, 4)};
        for (int count = 0; count <= rows.length; count++) {
            EncodedRow[] first = Arrays.copyOf(rows, count);
            assertThat(EncodedRow.join(decode(encode(first)))).isEqualTo(EncodedRow.join(List.of(first)));
        }
    }

    @Test
    void everyChangedMissingOrAddedByteIsDetected() throws IOException {
        byte[] file = encode(row(1, 4));
        for (int i = 0; i < file.length; i++) {
            byte[] damaged = file.clone();
            damaged[i] ^= (byte) 0x40;
            assertRejected(damaged, "snapshot");
            assertRejected(Arrays.copyOf(file, i), "snapshot");
        }
        assertRejected(Arrays.copyOf(file, file.length + 1), "bytes follow");
    }

    @Test
    void forgedFilesWithValidChecksumsAreRejected() throws IOException {
        byte[] file = encode(row(1, 4));
        int endOffset = 2 * HEADER_BYTES + row(1, 4).length();
        assertRejected(splice(file, HEADER_BYTES, file, endOffset), "points are missing");
        assertRejected(splice(file, endOffset, encode(row(2, 4)), HEADER_BYTES), "short frame");
        assertRejected(encode(row(1, 4), row(1, 4)), "out of order");
    }
}
