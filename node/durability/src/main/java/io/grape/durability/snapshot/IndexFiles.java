package io.grape.durability.snapshot;

import io.grape.durability.checkpoint.StoreSection;
import io.grape.platform.Checksums;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The graph and payload index files of a snapshot. They are not part of its checkpoint, because they are derived data.
 *
 * <pre>
 * Index file list v1, little-endian
 * size  field      meaning
 *    4  length     total length, including the trailing CRC
 *                  for each file:
 *    4  section    position of its store in the checkpoint manifest
 *    8  bytes      length of the file, at least 1
 *    1  nameBytes  n
 *    n  name       ASCII path within the store's directory
 *  4*b  crc        CRC32C per block (up to 1 MiB)
 *                  after the last file:
 *    4  crc        CRC32C of all preceding bytes
 * </pre>
 */
record IndexFiles(List<Entry> entries) {
    static final IndexFiles NONE = new IndexFiles(List.of());

    /** Keeps a received file inside its store's directory. */
    private static final Pattern NAME = Pattern.compile("([\\w-]+/)?\\w[\\w.-]*");

    private static final int ENTRY_BYTES = 13;

    @SuppressWarnings("ArrayRecordComponent") // never modified
    record Entry(int section, String name, long bytes, int[] checksums) {}

    int encodedBytes() {
        return 2 * Integer.BYTES
                + entries.stream()
                        .mapToInt(file -> ENTRY_BYTES + file.name().length() + Integer.BYTES * file.checksums().length)
                        .sum();
    }

    byte[] encode() {
        ByteBuffer bytes = ByteBuffer.allocate(encodedBytes()).order(ByteOrder.LITTLE_ENDIAN);
        bytes.putInt(bytes.capacity());
        for (Entry file : entries) {
            bytes.putInt(file.section()).putLong(file.bytes());
            bytes.put((byte) file.name().length()).put(file.name().getBytes(StandardCharsets.US_ASCII));
            Arrays.stream(file.checksums()).forEach(bytes::putInt);
        }
        return Checksums.putTrailer(bytes).array();
    }

    /**
     * Decodes the list of a snapshot with the given number of stores.
     *
     * @throws IOException if it is corrupt
     */
    static IndexFiles decode(byte[] content, int stores) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
        int end = content.length - Integer.BYTES;
        if (end < Integer.BYTES || !Checksums.hasValidTrailer(bytes)) {
            throw new IOException("checksum mismatch in the list of index files");
        }
        List<Entry> entries = new ArrayList<>();
        bytes.position(Integer.BYTES).limit(end);
        try {
            while (bytes.hasRemaining()) {
                entries.add(readEntry(bytes, stores));
            }
        } catch (BufferUnderflowException ex) {
            throw new IOException("the list of index files is truncated", ex);
        }
        return new IndexFiles(entries);
    }

    private static Entry readEntry(ByteBuffer bytes, int stores) throws IOException {
        int section = bytes.getInt();
        long length = bytes.getLong();
        byte[] encodedName = new byte[Byte.toUnsignedInt(bytes.get())];
        bytes.get(encodedName);
        String name = new String(encodedName, StandardCharsets.US_ASCII);
        if (section < 0
                || section >= stores
                || length < 1
                || StoreSection.blockCount(length) > bytes.remaining()
                || !NAME.matcher(name).matches()) {
            throw new IOException("invalid index file: section=" + section + " name=" + name + " bytes=" + length);
        }
        int[] checksums = new int[StoreSection.blockCount(length)];
        Arrays.setAll(checksums, _ -> bytes.getInt());
        return new Entry(section, name, length, checksums);
    }
}
