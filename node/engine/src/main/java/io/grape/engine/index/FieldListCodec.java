package io.grape.engine.index;

import io.grape.codecs.GrapeException;
import io.grape.model.PayloadPath;
import io.grape.model.schema.IndexType;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * Encodes the list of a store's automatic indexes, for its file and for followers. Thread-safe.
 *
 * <table>
 * <caption>Format version 1, big-endian</caption>
 * <tr><th>Bytes</th><th>Content</th></tr>
 * <tr><td>4</td><td>Magic number and version: {@code GAF1}</td></tr>
 * <tr><td>2</td><td>Number of indexes</td></tr>
 * <tr><td>Variable</td><td>The path and type name of each, as by {@link java.io.DataOutput#writeUTF}</td></tr>
 * <tr><td>4</td><td>CRC32C of all preceding bytes</td></tr>
 * </table>
 */
final class FieldListCodec {
    private static final int MAGIC = 0x47414631;

    private FieldListCodec() {}

    static byte[] encode(Collection<FieldKey> fields) {
        var bytes = new ByteArrayOutputStream();
        var crc = new CRC32C();
        try (var out = new DataOutputStream(new CheckedOutputStream(bytes, crc))) {
            out.writeInt(MAGIC);
            out.writeShort(fields.size());
            for (FieldKey field : fields) {
                out.writeUTF(field.path().toString());
                out.writeUTF(field.type().name());
            }
            out.writeInt((int) crc.getValue());
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
        return bytes.toByteArray();
    }

    /** Decodes a list, or throws if it is damaged or has another version. */
    static List<FieldKey> decode(byte[] bytes) throws IOException {
        var crc = new CRC32C();
        try (var in = new DataInputStream(new CheckedInputStream(new ByteArrayInputStream(bytes), crc))) {
            if (in.readInt() != MAGIC) {
                throw new IOException("the list of automatic indexes has an unknown format");
            }
            List<FieldKey> fields = new ArrayList<>();
            for (int remaining = in.readUnsignedShort(); remaining > 0; remaining--) {
                fields.add(new FieldKey(PayloadPath.parseStored(in.readUTF()), IndexType.valueOf(in.readUTF())));
            }
            if ((int) crc.getValue() != in.readInt()) {
                throw new IOException("checksum mismatch in the list of automatic indexes");
            }
            return fields;
        } catch (GrapeException | IllegalArgumentException ex) {
            throw new IOException("the list of automatic indexes has an invalid entry", ex);
        }
    }
}
