package io.grape.query.index;

import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.store.OutputStreamIndexOutput;
import org.apache.lucene.util.BitUtil;

/**
 * A directory that verifies every read. Lucene checks its whole-file checksums only when it merges, so a damaged file
 * would otherwise change query results, and make replicas diverge on a delete by filter.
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

    ChecksummedDirectory(Directory files) {
        super(files);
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
        return new BlockInput(file, 0, dataLength(file.length()), true);
    }

    private static IndexOutput wrap(IndexOutput file) {
        return new OutputStreamIndexOutput(file.toString(), file.getName(), new BlockOutput(file), 8 * DATA_BYTES);
    }

    private static long dataLength(long fileLength) {
        return Math.max(0, fileLength - Math.ceilDiv(fileLength, BLOCK_BYTES) * Integer.BYTES);
    }

    private static int checksum(byte[] data, int length, long blockNumber) {
        CRC32C crc = new CRC32C();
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
            file.writeInt(checksum(block, used, blockNumber++));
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

    /** Reads from a verified copy of one block. Searches skip often, so it never reads ahead. */
    private static final class BlockInput extends IndexInput {
        private static final byte[] UNALLOCATED = {};

        private final long start;
        private final long length;
        private IndexInput file;
        private boolean ownsFile;
        private byte[] block = UNALLOCATED;
        private long loadedBlock = -1;

        /** The position of the current block, relative to {@link #start}. */
        private long blockStart;

        private int offset;

        /** The end of the readable bytes in {@link #block}, or 0 until the first read after a seek. */
        private int limit;

        BlockInput(IndexInput file, long start, long length, boolean ownsFile) {
            super(file.toString());
            this.file = file;
            this.start = start;
            this.length = length;
            this.ownsFile = ownsFile;
        }

        @Override
        public byte readByte() throws IOException {
            if (offset >= limit) {
                refill();
            }
            return block[offset++];
        }

        @Override
        public void readBytes(byte[] target, int targetOffset, int count) throws IOException {
            for (int done = 0; done < count; ) {
                if (offset >= limit) {
                    refill();
                }
                int copied = Math.min(count - done, limit - offset);
                System.arraycopy(block, offset, target, targetOffset + done, copied);
                offset += copied;
                done += copied;
            }
        }

        @Override
        public int readInt() throws IOException {
            if (limit - offset < Integer.BYTES) {
                return super.readInt();
            }
            offset += Integer.BYTES;
            return (int) BitUtil.VH_LE_INT.get(block, offset - Integer.BYTES);
        }

        @Override
        public void readInts(int[] target, int targetOffset, int count) throws IOException {
            int end = targetOffset + count;
            for (int next = targetOffset; next < end; ) {
                target[next++] = readInt();
                int whole = Math.min(end - next, (limit - offset) / Integer.BYTES);
                ByteBuffer.wrap(block, offset, limit - offset)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .asIntBuffer()
                        .get(target, next, whole);
                offset += whole * Integer.BYTES;
                next += whole;
            }
        }

        @Override
        public long getFilePointer() {
            return blockStart + offset;
        }

        private void refill() throws IOException {
            long position = getFilePointer();
            if (position >= length) {
                throw new EOFException("read past the end of " + this);
            }
            load((start + position) / DATA_BYTES);
            offset = (int) ((start + position) % DATA_BYTES);
            blockStart = position - offset;
            limit = (int) Math.min(DATA_BYTES, length - blockStart);
        }

        private void load(long blockNumber) throws IOException {
            if (blockNumber == loadedBlock) {
                return;
            }
            if (block.length == 0) {
                block = new byte[BLOCK_BYTES];
            }
            loadedBlock = -1;
            int count = (int) Math.min(BLOCK_BYTES, file.length() - blockNumber * BLOCK_BYTES) - Integer.BYTES;
            try {
                file.seek(blockNumber * BLOCK_BYTES);
                file.readBytes(block, 0, count + Integer.BYTES);
                if ((int) BitUtil.VH_LE_INT.get(block, count) != checksum(block, count, blockNumber)) {
                    throw new CorruptIndexException("checksum mismatch in block " + blockNumber, this);
                }
            } catch (InternalError ex) {
                // The JVM reports a truncated or unreadable mapping in this way.
                throw new CorruptIndexException("cannot read block " + blockNumber, this, ex);
            }
            loadedBlock = blockNumber;
        }

        @Override
        public void seek(long position) throws IOException {
            if (position < 0 || position > length) {
                throw new EOFException("position " + position + " is outside " + this);
            }
            blockStart = position;
            offset = 0;
            limit = 0;
        }

        @Override
        public long length() {
            return length;
        }

        @Override
        public IndexInput slice(String description, long sliceOffset, long sliceLength) {
            Objects.checkFromIndexSize(sliceOffset, sliceLength, length);
            return new BlockInput(file.clone(), start + sliceOffset, sliceLength, false);
        }

        @Override
        public BlockInput clone() {
            BlockInput copy = (BlockInput) super.clone();
            copy.file = file.clone();
            copy.ownsFile = false;
            copy.block = UNALLOCATED;
            copy.loadedBlock = -1;
            copy.limit = 0;
            return copy;
        }

        @Override
        public void close() throws IOException {
            if (ownsFile) {
                file.close();
            }
        }
    }
}
