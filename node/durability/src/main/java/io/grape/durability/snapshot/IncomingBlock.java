package io.grape.durability.snapshot;

import io.grape.durability.checkpoint.StoreSection;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;

/**
 * Buffers one snapshot block. The pipeline thread assembles it from chunks, and the {@link SnapshotWorker} verifies
 * and writes it.
 *
 * <p>The worker owns the buffer in the {@code STORING} state, and the pipeline thread owns it otherwise. Writing the
 * volatile state transfers ownership.
 */
final class IncomingBlock implements Runnable {
    enum State {
        /** The buffer is unused. */
        FREE,
        /** Chunks are being appended. */
        RECEIVING,
        /** The worker is verifying and writing the block. */
        STORING,
        /** The block was written. */
        STORED,
        /** The checksum did not match. */
        REJECTED,
        /** The write failed. */
        FAILED
    }

    /** Verifies and writes a complete block on the worker thread. */
    @FunctionalInterface
    interface BlockWriter {
        /** Writes the block if its checksum matches, and returns whether it did. */
        boolean store(int block, ByteBuffer bytes) throws IOException;
    }

    private final BlockWriter writer;
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(StoreSection.BLOCK_BYTES);
    private volatile State state = State.FREE;
    private volatile String failure = "";
    private int block;
    private int length;

    IncomingBlock(BlockWriter writer) {
        this.writer = writer;
    }

    State state() {
        return state;
    }

    /** Returns the error message of a failed write. */
    String failure() {
        return failure;
    }

    int block() {
        return block;
    }

    /** Returns the number of bytes received. */
    int length() {
        return length;
    }

    /** Starts receiving a block, discarding any partial one. */
    void reset(int newBlock) {
        block = newBlock;
        length = 0;
        state = State.RECEIVING;
    }

    /** Appends a chunk. */
    void append(DirectBuffer chunk, int offset, int count) {
        bytes.clear().position(length);
        chunk.getBytes(offset, bytes, count);
        length += count;
    }

    /** Submits the complete block to the worker. */
    void store(SnapshotWorker worker) {
        state = State.STORING;
        worker.execute(this);
    }

    void free() {
        state = State.FREE;
    }

    @Override
    public void run() {
        try {
            state = writer.store(block, bytes.clear().limit(length)) ? State.STORED : State.REJECTED;
        } catch (IOException ex) {
            failure = String.valueOf(ex.getMessage());
            state = State.FAILED;
        }
    }
}
