package io.grape.durability.snapshot;

import io.grape.durability.checkpoint.BlockChecksums;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A pipeline's LRU cache of the checkpoint blocks being sent to followers. Each group's {@link SnapshotWorker} reads
 * and verifies blocks, with read-ahead, so the pipeline thread does no file I/O.
 *
 * <p>The worker owns a buffer while it is loading, and the pipeline thread owns it otherwise. Everything except
 * {@link Buffer#run} runs on the pipeline thread.
 */
public final class SnapshotBlockCache {
    private static final int NONE = -1;

    private enum State {
        FREE,
        LOADING,
        READY
    }

    private final @Nullable Buffer[] buffers;
    private long accessCounter;

    /** A cache slot for one block. Writing the volatile state transfers ownership. */
    private static final class Buffer implements Runnable {
        private final BlockChecksums content = new BlockChecksums();
        private volatile State state = State.FREE;
        private @Nullable SnapshotStream stream;
        private int block = NONE;
        private long lastAccess;

        /** Loads the block on the worker thread. An exception stops the node. */
        @Override
        public void run() {
            SnapshotStream source = stream;
            boolean loaded = source != null && source.load(block, content);
            state = loaded ? State.READY : State.FREE;
        }
    }

    /** @param streams maximum number of concurrent streams; each gets buffers for its current and next block */
    public SnapshotBlockCache(int streams) {
        this.buffers = new Buffer[2 * streams];
    }

    /** Returns whether a block is cached, and starts loading it if not. */
    boolean isAvailable(SnapshotStream stream, int block) {
        Buffer cached = find(stream, block);
        if (cached == null) {
            fetch(stream, block);
            return false;
        }
        cached.lastAccess = ++accessCounter;
        if (cached.state != State.READY) {
            return false;
        }
        if (block + 1 < stream.blockCount() && find(stream, block + 1) == null) {
            fetch(stream, block + 1);
        }
        return true;
    }

    /** Copies part of a block. Returns the number of bytes copied, or 0 if the block is not cached. */
    int copy(
            SnapshotStream stream,
            int block,
            int blockOffset,
            MutableDirectBuffer target,
            int targetOffset,
            int length) {
        Buffer cached = find(stream, block);
        if (cached == null || cached.state != State.READY) {
            return 0;
        }
        target.putBytes(targetOffset, cached.content.bytes(), blockOffset, length);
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
        Buffer victim = null;
        for (int i = 0; i < buffers.length; i++) {
            Buffer buffer = buffers[i];
            if (buffer == null) {
                buffer = new Buffer();
                buffers[i] = buffer;
            }
            if (buffer.state == State.FREE) {
                victim = buffer;
                break;
            }
            if (buffer.state == State.READY && (victim == null || buffer.lastAccess < victim.lastAccess)) {
                victim = buffer;
            }
        }
        if (victim != null) {
            victim.stream = stream;
            victim.block = block;
            victim.lastAccess = ++accessCounter;
            victim.state = State.LOADING;
            stream.worker().execute(victim);
        }
    }
}
