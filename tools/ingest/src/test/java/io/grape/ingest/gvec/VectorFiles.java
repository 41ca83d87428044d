package io.grape.ingest.gvec;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32C;

/** Builds small float32 files in the format of {@link VectorFile}. */
public final class VectorFiles {
    private VectorFiles() {}

    public static byte[] encode(List<String> labels, float[][] rows) {
        List<byte[]> texts = labels.stream()
                .map(label -> label.getBytes(StandardCharsets.UTF_8))
                .toList();
        int labelsOffset = VectorFile.HEADER_LENGTH + rows.length * rows[0].length * Float.BYTES;
        int crcOffset =
                labelsOffset + texts.stream().mapToInt(text -> 1 + text.length).sum();
        ByteBuffer file = ByteBuffer.allocate(crcOffset + VectorFile.CRC_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
        file.putLong(VectorFile.MAGIC)
                .putInt(VectorFile.FORMAT_VERSION)
                .putInt(VectorEncoding.FLOAT32.code())
                .putInt(rows.length)
                .putInt(rows[0].length)
                .putLong(labelsOffset)
                .putLong(file.capacity())
                .position(VectorFile.HEADER_LENGTH);
        for (float[] row : rows) {
            for (float component : row) {
                file.putFloat(component);
            }
        }
        texts.forEach(text -> file.put((byte) text.length).put(text));
        CRC32C crc = new CRC32C();
        crc.update(file.array(), 0, crcOffset);
        return file.putInt((int) crc.getValue()).array();
    }
}
