package io.grape.durability.checkpoint;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.platform.Checksums;
import io.grape.vectors.model.VectorsException;
import io.grape.vectors.segment.StoreImage;
import io.grape.vectors.segment.StoreManifest;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The metadata that, together with the store files, restores a group to a log index.
 *
 * <pre>
 * Checkpoint v2, little-endian
 * offset  size  field            meaning
 *      0     8  magic            "GRAPECPT"
 *      8     4  formatVersion    2
 *     12     4  groupId          group id
 *     16     8  index            last included log index
 *     24     8  term             term of that entry
 *     32     4  length           total length, including the trailing CRC
 *     36     4  membershipBytes  m
 *     40     4  stateBytes       s
 *     44     4  stores           number of store sections
 *     48     m  membership       GroupConfiguration message as of index
 *      +     s  state            catalog and deduplication state; see StateCodec
 *      +     *  stores           one section per store, by ascending collection id
 *      +     4  crc              CRC32C of all preceding bytes
 *
 * Store section
 *      0     4  collectionId     id in the catalog
 *      4     4  manifestBytes    t
 *      8     8  installedAt      origin of the store directory; see StoreSection
 *     16     t  manifest         StoreManifest, which has its own checksum
 *      +   4*b  crc              CRC32C per block (up to 1 MiB) of each file, ordered as in StoreImage
 * </pre>
 *
 * @param groupId group id
 * @param index last included log index
 * @param term term of that entry
 * @param membership encoded {@code GroupConfiguration} as of the index
 * @param state serialized catalog and deduplication state
 * @param stores one section per collection
 */
@SuppressWarnings("ArrayRecordComponent") // never modified
public record CheckpointManifest(
        int groupId, long index, long term, byte[] membership, byte[] state, List<StoreSection> stores) {
    /** The only supported format version. */
    public static final int FORMAT_VERSION = 2;

    /** Size of the fixed header. */
    public static final int HEADER_BYTES = 48;

    static final int SECTION_BYTES = 16;
    static final int LENGTH_OFFSET = 32;
    static final long MAGIC = 0x5450434550415247L; // "GRAPECPT"
    private static final int MAX_BYTES = 1 << 30;

    /** Serializes the manifest. */
    public byte[] encode() {
        int length = HEADER_BYTES + membership.length + state.length + Integer.BYTES;
        List<byte[]> manifests = new ArrayList<>();
        for (StoreSection store : stores) {
            byte[] manifest = store.manifest().encode();
            manifests.add(manifest);
            length += SECTION_BYTES + manifest.length;
            for (int[] file : store.checksums()) {
                length += Integer.BYTES * file.length;
            }
        }
        ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        bytes.putLong(MAGIC)
                .putInt(FORMAT_VERSION)
                .putInt(groupId)
                .putLong(index)
                .putLong(term);
        bytes.putInt(length).putInt(membership.length).putInt(state.length).putInt(stores.size());
        bytes.put(membership).put(state);
        for (int i = 0; i < stores.size(); i++) {
            StoreSection store = stores.get(i);
            byte[] manifest = manifests.get(i);
            bytes.putInt(store.collectionId()).putInt(manifest.length).putLong(store.installedAt());
            bytes.put(manifest);
            for (int[] file : store.checksums()) {
                for (int crc : file) {
                    bytes.putInt(crc);
                }
            }
        }
        return Checksums.putTrailer(bytes).array();
    }

    /**
     * Decodes and validates a manifest.
     *
     * @param path source of the bytes, for error messages
     * @throws FaultException with {@code DATA_CORRUPT} or {@code DATA_FORMAT_UNSUPPORTED}
     */
    public static CheckpointManifest decode(byte[] content, Path path) {
        ByteBuffer bytes = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
        // First, so that a corrupt version field is not taken for another format.
        verifyChecksum(content, path);
        int version = bytes.getInt(8);
        if (version != FORMAT_VERSION) {
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE,
                    ErrorCode.DATA_FORMAT_UNSUPPORTED,
                    path + " has unsupported format version " + version + ", expected " + FORMAT_VERSION
                            + "; run the Grape version that wrote it",
                    null);
        }
        try {
            return read(bytes, path);
        } catch (BufferUnderflowException | IllegalArgumentException | VectorsException ex) {
            throw FaultException.corrupt(
                    path + " has a valid checksum but is malformed near offset " + bytes.position() + ": " + ex, ex);
        }
    }

    /** Verifies the magic number, length and checksum, which all versions have in the same place. */
    static void verifyChecksum(byte[] content, Path path) {
        ByteBuffer bytes = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
        if (content.length < HEADER_BYTES + Integer.BYTES) {
            throw corruptionError(
                    path, 0, "at least " + (HEADER_BYTES + Integer.BYTES) + " bytes", content.length + " bytes");
        }
        expect(path, 0, MAGIC, bytes.getLong(0));
        expect(path, LENGTH_OFFSET, content.length, bytes.getInt(LENGTH_OFFSET));
        int crcOffset = content.length - Integer.BYTES;
        expect(path, crcOffset, Checksums.of(content, 0, crcOffset), bytes.getInt(crcOffset));
    }

    private static CheckpointManifest read(ByteBuffer bytes, Path path) {
        bytes.position(12);
        int groupId = bytes.getInt();
        long index = bytes.getLong();
        long term = bytes.getLong();
        bytes.getInt();
        int membershipBytes = bytes.getInt();
        int stateBytes = bytes.getInt();
        int stores = bytes.getInt();
        byte[] membership = readBytes(bytes, membershipBytes);
        byte[] state = readBytes(bytes, stateBytes);
        List<StoreSection> sections = new ArrayList<>();
        for (int i = 0; i < stores; i++) {
            sections.add(readSection(bytes, path));
        }
        if (bytes.remaining() != Integer.BYTES) {
            throw new IllegalArgumentException("expected a 4-byte trailer, found " + bytes.remaining() + " bytes");
        }
        return new CheckpointManifest(groupId, index, term, membership, state, List.copyOf(sections));
    }

    private static StoreSection readSection(ByteBuffer bytes, Path path) {
        int collectionId = bytes.getInt();

        int manifestBytes = bytes.getInt();
        long installedAt = bytes.getLong();
        StoreManifest manifest = StoreManifest.decode(readBytes(bytes, manifestBytes), path);
        StoreImage image = new StoreImage(path, manifest);
        // Every file has at least one checksum, which bounds the allocation below.
        if ((long) image.fileCount() * Integer.BYTES > bytes.remaining()) {
            throw new BufferUnderflowException();
        }
        int[][] checksums = new int[image.fileCount()][];
        for (int file = 0; file < checksums.length; file++) {
            int blocks = StoreSection.blockCount(image.fileBytes(file));
            if (blocks < 1 || (long) blocks * Integer.BYTES > bytes.remaining()) {
                throw new BufferUnderflowException();
            }
            checksums[file] = new int[blocks];
            for (int block = 0; block < blocks; block++) {
                checksums[file][block] = bytes.getInt();
            }
        }
        return new StoreSection(collectionId, installedAt, manifest, checksums);
    }

    private static byte[] readBytes(ByteBuffer bytes, int length) {
        if (length < 0 || length > bytes.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] result = new byte[length];
        bytes.get(result);
        return result;
    }

    /** Returns the length declared in a manifest header, or 0 if the magic number or length is invalid. */
    public static int declaredLength(ByteBuffer header) {
        int length = header.order(ByteOrder.LITTLE_ENDIAN).getInt(LENGTH_OFFSET);
        boolean plausible = header.getLong(0) == MAGIC && length > HEADER_BYTES && length <= MAX_BYTES;
        return plausible ? length : 0;
    }

    private static void expect(Path path, long offset, long expected, long actual) {
        if (expected != actual) {
            throw corruptionError(path, offset, "0x" + Long.toHexString(expected), "0x" + Long.toHexString(actual));
        }
    }

    /** Returns the fault for unexpected contents of a file. */
    public static FaultException corruptionError(Path path, long offset, String expected, String actual) {
        return FaultException.corrupt(
                path + " is corrupt at offset " + offset + ": expected " + expected + ", found " + actual, null);
    }
}
