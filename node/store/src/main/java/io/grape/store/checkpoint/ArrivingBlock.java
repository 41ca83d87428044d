package io.grape.store.checkpoint;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;

/**
 * A block of a snapshot, gathered chunk by chunk by the pipeline's thread, and then checked and written by the {@link
 * SnapshotWorker}'s.
 *
 * <p>It is the worker's while it is being stored and the pipeline's otherwise; the volatile state hands it over.
 */
final class ArrivingBlock implements Runnable {
    enum State {
        /** Of no block. */
        FREE,
        /** Chunks are gathered. */
        GATHERING,
        /** The worker has it. */
        STORING,
        /** It is on disk. */
        STORED,
        /** Its checksum is wrong. */
        REJECTED,
        /** It could not be written. */
        FAILED
    }

    /** What the worker does with a whole block. */
    @FunctionalInterface
    interface Storing {
        /** Returns whether its checksum is the right one; it is on disk then. */
        boolean store(int block, ByteBuffer bytes) throws IOException;
    }

    private final Storing storing;
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(StoreSection.BLOCK_BYTES);
    private volatile State state = State.FREE;
    private volatile String failure = "";
    private int block;
    private int length;

    ArrivingBlock(Storing storing) {
        this.storing = storing;
    }

    State state() {
        return state;
    }

    /** Returns why it could not be written. */
    String failure() {
        return failure;
    }

    int block() {
        return block;
    }

    /** Bytes gathered. */
    int length() {
        return length;
    }

    /** Begins with a block, also where another was not finished. */
    void gather(int newBlock) {
        block = newBlock;
        length = 0;
        state = State.GATHERING;
    }

    /** Takes the next bytes. */
    void add(DirectBuffer chunk, int offset, int count) {
        bytes.clear().position(length);
        chunk.getBytes(offset, bytes, count);
        length += count;
    }

    /** Hands it to the worker. */
    void store(SnapshotWorker worker) {
        state = State.STORING;
        worker.run(this);
    }

    void free() {
        state = State.FREE;
    }

    @Override
    public void run() {
        try {
            state = storing.store(block, bytes.clear().limit(length)) ? State.STORED : State.REJECTED;
        } catch (IOException ex) {
            failure = String.valueOf(ex.getMessage());
            state = State.FAILED;
        }
    }
}
