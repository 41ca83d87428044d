package io.grape.store.checkpoint;

import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A node-wide LRU cache of the checkpoint blocks being sent to followers. Each group's {@link SnapshotWorker} reads
 * and verifies blocks, with read-ahead, so the pipeline thread does no file I/O.
 *
 * <p>The worker owns a buffer while it is loading, and the pipeline thread owns it otherwise. Everything except
 * {@link Buffer#run} runs on the pipeline thread.
 */
final class BlockBuffers {
    private static final int NONE = -1;

    private enum State {
        FREE,
        LOADING,
        READY
    }

    private final @Nullable Buffer[] buffers;
    private long turn;

    /** A cache slot for one block. Writing the volatile state transfers ownership. */
    private static final class Buffer implements Runnable {
        private final BlockChecksums content = new BlockChecksums();
        private volatile State state = State.FREE;
        private @Nullable SnapshotStream stream;
        private int block = NONE;
        private long used;

        /** Loads the block on the worker thread. An exception stops the node. */
        @Override
        public void run() {
            SnapshotStream from = stream;
            boolean loaded = from != null && from.load(block, content);
            state = loaded ? State.READY : State.FREE;
        }
    }

    /** @param streams maximum number of concurrent streams; each gets buffers for its current and next block */
    BlockBuffers(int streams) {
        this.buffers = new Buffer[2 * streams];
    }

    /** Returns whether a block is cached, and starts loading it if not. */
    boolean isAtHand(SnapshotStream stream, int block) {
        Buffer found = find(stream, block);
        if (found == null) {
            fetch(stream, block);
            return false;
        }
        found.used = ++turn;
        if (found.state != State.READY) {
            return false;
        }
        if (block + 1 < stream.blocks() && find(stream, block + 1) == null) {
            fetch(stream, block + 1);
        }
        return true;
    }

    /** Copies part of a block. Returns the number of bytes copied, or 0 if the block is not cached. */
    int copy(SnapshotStream stream, int block, int at, MutableDirectBuffer target, int targetOffset, int length) {
        Buffer found = find(stream, block);
        if (found == null || found.state != State.READY) {
            return 0;
        }
        target.putBytes(targetOffset, found.content.bytes(), at, length);
        return length;
    }

    private @Nullable Buffer find(SnapshotStream stream, int block) {
        for (Buffer buffer : buffers) {
            if (buffer != null && buffer.block == block && buffer.stream == stream && buffer.state != State.FREE) {
                return buffer;
            }
        }
        return null;
    }

    /** Starts loading a block into a free or least recently used buffer. Does nothing if all buffers are loading. */
    private void fetch(SnapshotStream stream, int block) {
        Buffer oldest = null;
        for (int i = 0; i < buffers.length; i++) {
            Buffer buffer = buffers[i];
            if (buffer == null) {
                buffer = new Buffer();
                buffers[i] = buffer;
            }
            if (buffer.state == State.FREE) {
                oldest = buffer;
                break;
            }
            if (buffer.state == State.READY && (oldest == null || buffer.used < oldest.used)) {
                oldest = buffer;
            }
        }
        if (oldest != null) {
            oldest.stream = stream;
            oldest.block = block;
            oldest.used = ++turn;
            oldest.state = State.LOADING;
            stream.worker().run(oldest);
        }
    }
}
