package io.grape.engine.index;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.store.MMapDirectory;
import org.apache.lucene.store.MemorySegmentAccessInput;
import org.apache.lucene.store.OutputStreamIndexOutput;
import org.apache.lucene.store.RandomAccessInput;
import org.apache.lucene.store.ReadOnceHint;
import org.apache.lucene.util.BitUtil;
import org.jspecify.annotations.Nullable;

/**
 * A directory of mapped files. Each input copies and verifies a block whenever it enters it, and Lucene creates inputs for
 * each lookup, so no request relies on what an earlier one verified. Lucene itself checks its whole-file checksums only when it
 * merges, so a damaged file would otherwise change query results, and make replicas diverge on a delete by filter. Thread-safe.
 *
 * <table>
 * <caption>A file is a sequence of blocks (format version 1)</caption>
 * <tr><th>Bytes</th><th>Content</th></tr>
 * <tr><td>512, or 1 to 512 in the last block</td><td>Data</td></tr>
 * <tr><td>4</td><td>CRC32C of the data, XOR the block number; little-endian</td></tr>
 * </table>
 */
final class ChecksummedDirectory extends FilterDirectory {
    private static final int DATA_BYTES = 512;
    private static final int BLOCK_BYTES = DATA_BYTES + Integer.BYTES;

    private static final long VINT_CONTINUATION_BITS = 0x80_80_80_80_80L;
    private static final int BLOCK_SHIFT = Integer.numberOfTrailingZeros(DATA_BYTES);
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    /** The open files that queries may read, in the order in which they were opened. */
    private final NavigableMap<Long, MappedBlocks> openFiles = new ConcurrentSkipListMap<>();

    private final AtomicLong openedFiles = new AtomicLong();

    private long scrubbedFile;
    private long lastFileOfPass = -1;

    ChecksummedDirectory(MMapDirectory files) {
        super(files);
    }

    /**
     * Verifies about {@code maxBytes} more of the open files.
     *
     * @return the number of bytes verified, or 0 once at the end of each pass
     */
    synchronized long scrub(long maxBytes) throws CorruptIndexException {
        // Leaving new files to the next pass lets this one end even if indexing is faster.
        lastFileOfPass = lastFileOfPass < 0 ? openedFiles.get() : lastFileOfPass;
        for (MappedBlocks file :
                openFiles.subMap(scrubbedFile, true, lastFileOfPass, true).values()) {
            scrubbedFile = file.id;
            long bytes = file.scrub(maxBytes);
            if (bytes > 0) {
                return bytes;
            }
        }
        scrubbedFile = 0;
        lastFileOfPass = -1;
        return 0;
    }

    @Override
    public long fileLength(String name) throws IOException {
        return dataLength(in.fileLength(name));
    }

    @Override
    public IndexOutput createOutput(String name, IOContext context) throws IOException {
        return wrap(in.createOutput(name, context));
    }

    @Override
    public IndexOutput createTempOutput(String prefix, String suffix, IOContext context) throws IOException {
        return wrap(in.createTempOutput(prefix, suffix, context));
    }

    @Override
    public IndexInput openInput(String name, IOContext context) throws IOException {
        IndexInput file = in.openInput(name, context);
        MemorySegment memory = ((MemorySegmentAccessInput) file).segmentSliceOrNull(0, file.length());
        if (memory == null) {
            file.close();
            throw new IOException(file + " has " + file.length() + " bytes, which do not fit in one mapping");
        }
        MappedBlocks blocks = new MappedBlocks(file, memory);
        // The mapping of any other file is confined to the thread that opened it.
        if (!context.hints().contains(ReadOnceHint.INSTANCE)) {
            openFiles.put(blocks.id, blocks);
        }
        return new BlockInput(blocks, 0, dataLength(file.length()), true);
    }

    private static IndexOutput wrap(IndexOutput file) {
        return new OutputStreamIndexOutput(file.toString(), file.getName(), new BlockOutput(file), 8 * DATA_BYTES);
    }

    private static long dataLength(long fileLength) {
        return Math.max(0, fileLength - Math.ceilDiv(fileLength, BLOCK_BYTES) * Integer.BYTES);
    }

    private static int checksum(CRC32C crc, byte[] data, int length, long blockNumber) {
        crc.reset();
        crc.update(data, 0, length);
        return (int) (crc.getValue() ^ blockNumber);
    }

    private static final class BlockOutput extends OutputStream {
        private final IndexOutput file;
        private final byte[] block = new byte[DATA_BYTES];
        private int used;
        private long blockNumber;

        BlockOutput(IndexOutput file) {
            this.file = file;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int done = 0; done < length; ) {
                int count = Math.min(length - done, DATA_BYTES - used);
                System.arraycopy(bytes, offset + done, block, used, count);
                used += count;
                done += count;
                if (used == DATA_BYTES) {
                    finishBlock();
                }
            }
        }

        private void finishBlock() throws IOException {
            file.writeBytes(block, used);
            file.writeInt(checksum(new CRC32C(), block, used, blockNumber++));
            used = 0;
        }

        @Override
        public void close() throws IOException {
            try (file) {
                if (used > 0) {
                    finishBlock();
                }
            }
        }
    }

    /** One open file, which all its clones and slices share. */
    private final class MappedBlocks implements Closeable {
        private final long id = openedFiles.incrementAndGet();
        private final IndexInput file;
        private final String description;
        private final MemorySegment memory;
        private final long blockCount;

        private long nextScrubbedBlock;
        private boolean isClosed;

        MappedBlocks(IndexInput file, MemorySegment memory) {
            this.file = file;
            this.description = file.toString();
            this.memory = memory;
            this.blockCount = Math.ceilDiv(dataLength(memory.byteSize()), DATA_BYTES);
        }

        /** Like {@link ChecksummedDirectory#scrub}, for this file. */
        synchronized long scrub(long maxBytes) throws CorruptIndexException {
            CRC32C crc = new CRC32C();
            byte[] block = new byte[BLOCK_BYTES];
            long bytes = 0;
            for (; !isClosed && nextScrubbedBlock < blockCount && bytes < maxBytes; bytes += BLOCK_BYTES) {
                read(nextScrubbedBlock++, block, crc);
            }
            nextScrubbedBlock = bytes == 0 ? 0 : nextScrubbedBlock;
            return bytes;
        }

        /**
         * Copies a block and verifies the copy, because an unreadable page inside the CRC instructions would crash the JVM. The JVM
         * reports such a page only some time later, but the target then still holds another block, whose checksum does not fit.
         */
        void read(long block, byte[] target, CRC32C crc) throws CorruptIndexException {
            long offset = block * BLOCK_BYTES;
            int length = (int) Math.min(BLOCK_BYTES, memory.byteSize() - offset) - Integer.BYTES;
            try {
                MemorySegment.copy(memory, ValueLayout.JAVA_BYTE, offset, target, 0, length + Integer.BYTES);
                if ((int) BitUtil.VH_LE_INT.get(target, length) != checksum(crc, target, length, block)) {
                    throw new CorruptIndexException("checksum mismatch in block " + block, description);
                }
            } catch (InternalError ex) {
                throw new CorruptIndexException("cannot read block " + block, description, ex);
            }
        }

        @Override
        public synchronized void close() throws IOException {
            isClosed = true;
            openFiles.remove(id);
            file.close();
        }
    }

    /** Reads a range of a file. Only a value near the end of a block is assembled from its bytes. */
    private static final class BlockInput extends IndexInput implements RandomAccessInput {
        private static final long NO_BLOCK = -1;
        private static final byte[] UNUSED = {};

        private final MappedBlocks blocks;
        private final long start;
        private final long length;
        private boolean ownsFile;
        private long pointer;
        private long verifiedBlock = NO_BLOCK;

        /** The verified block. Lucene never reads most of its slices and clones, so these are allocated on first use. */
        private byte[] bytes = UNUSED;

        private @Nullable CRC32C crc;

        BlockInput(MappedBlocks blocks, long start, long length, boolean ownsFile) {
            super(blocks.description);
            this.blocks = blocks;
            this.start = start;
            this.length = length;
            this.ownsFile = ownsFile;
        }

        /** Loads the block of a position into {@link #bytes}, and returns the offset there. */
        private int locate(long position, int count) throws IOException {
            if (position < 0 || position > length - count) {
                throw outside(position);
            }
            long block = (start + position) >>> BLOCK_SHIFT;
            if (block != verifiedBlock) {
                enter(block);
            }
            return (int) (start + position) & (DATA_BYTES - 1);
        }

        private void enter(long block) throws CorruptIndexException {
            if (crc == null) {
                crc = new CRC32C();
                bytes = new byte[BLOCK_BYTES];
            }
            verifiedBlock = NO_BLOCK;
            blocks.read(block, bytes, crc);
            verifiedBlock = block;
        }

        private EOFException outside(long position) {
            return new EOFException("position " + position + " is outside " + this);
        }

        private int restOfBlock(long position) {
            return DATA_BYTES - (int) (start + position & DATA_BYTES - 1);
        }

        /** Returns the file pointer, and then advances it. */
        private long advance(int count) {
            pointer += count;
            return pointer - count;
        }

        @Override
        public byte readByte(long position) throws IOException {
            int offset = locate(position, Byte.BYTES);
            return bytes[offset];
        }

        @Override
        public short readShort(long position) throws IOException {
            return (short) read(position, Short.BYTES);
        }

        @Override
        public int readInt(long position) throws IOException {
            return (int) read(position, Integer.BYTES);
        }

        @Override
        public long readLong(long position) throws IOException {
            return read(position, Long.BYTES);
        }

        /** Returns a value in the lowest {@code count} bytes. The others are unspecified. */
        private long read(long position, int count) throws IOException {
            if (restOfBlock(position) >= Long.BYTES) {
                int offset = locate(position, count);
                return (long) BitUtil.VH_LE_LONG.get(bytes, offset);
            }
            long value = 0;
            for (int i = 0; i < count; i++) {
                value |= Byte.toUnsignedLong(readByte(position + i)) << (i * Byte.SIZE);
            }
            return value;
        }

        @Override
        public void readBytes(long position, byte[] target, int offset, int count) throws IOException {
            for (int done = 0; done < count; ) {
                int part = Math.min(count - done, restOfBlock(position + done));
                int from = locate(position + done, part);
                System.arraycopy(bytes, from, target, offset + done, part);
                done += part;
            }
        }

        @Override
        public byte readByte() throws IOException {
            return readByte(pointer++);
        }

        @Override
        public short readShort() throws IOException {
            return readShort(advance(Short.BYTES));
        }

        @Override
        public int readInt() throws IOException {
            return readInt(advance(Integer.BYTES));
        }

        @Override
        public long readLong() throws IOException {
            return readLong(advance(Long.BYTES));
        }

        /** Decodes without a check for each byte. Short posting lists consist of these values. */
        @Override
        public int readVInt() throws IOException {
            if (restOfBlock(pointer) < Long.BYTES || pointer > length - Long.BYTES) {
                return super.readVInt();
            }
            long encoded = read(pointer, Long.BYTES);
            int count = Long.numberOfTrailingZeros(~encoded & VINT_CONTINUATION_BITS) / Byte.SIZE + 1;
            int value = 0;
            for (int i = 0; i < count; i++) {
                value |= ((int) (encoded >>> (i * Byte.SIZE)) & Byte.MAX_VALUE) << (i * (Byte.SIZE - 1));
            }
            pointer += count;
            return value;
        }

        @Override
        public void readBytes(byte[] target, int offset, int count) throws IOException {
            readBytes(advance(count), target, offset, count);
        }

        @Override
        public void readInts(int[] target, int offset, int count) throws IOException {
            for (int done = 0; done < count; ) {
                int part = Math.min(count - done, restOfBlock(pointer) / Integer.BYTES);
                if (part == 0) {
                    target[offset + done++] = readInt();
                } else {
                    int from = locate(advance(part * Integer.BYTES), part * Integer.BYTES);
                    MemorySegment.copy(MemorySegment.ofArray(bytes), INT, from, target, offset + done, part);
                    done += part;
                }
            }
        }

        @Override
        public long getFilePointer() {
            return pointer;
        }

        @Override
        public void seek(long position) throws IOException {
            if (position < 0 || position > length) {
                throw outside(position);
            }
            pointer = position;
        }

        @Override
        public long length() {
            return length;
        }

        /** Does nothing, because every reader needs the bytes right after announcing them. */
        @Override
        public void prefetch(long offset, long count) {}

        @Override
        public Optional<Boolean> isLoaded() {
            return Optional.empty();
        }

        @Override
        public IndexInput slice(String description, long sliceOffset, long sliceLength) {
            Objects.checkFromIndexSize(sliceOffset, sliceLength, length);
            return new BlockInput(blocks, start + sliceOffset, sliceLength, false);
        }

        @Override
        public BlockInput clone() {
            BlockInput copy = (BlockInput) super.clone();
            copy.ownsFile = false;
            copy.verifiedBlock = NO_BLOCK;
            copy.bytes = UNUSED;
            copy.crc = null;
            return copy;
        }

        @Override
        public void close() throws IOException {
            if (ownsFile) {
                blocks.close();
            }
        }
    }
}
