package io.grape.store.checkpoint;

import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Blocks of checkpoints that followers need next, of all groups of a node. A group's {@link SnapshotWorker} reads and checks them, ahead of time where it can;
 * the pipeline's thread copies them out and never touches a file.
 *
 * <p>A buffer is the pipeline's while it is free or ready and the worker's while it is loading; its volatile state hands it
 * over. Thread: the pipeline's, but for {@link Buffer#run}.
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

    /** One block. */
    private static final class Buffer implements Runnable {
        private final BlockChecksums content = new BlockChecksums();
        private volatile State state = State.FREE;
        private @Nullable SnapshotStream stream;
        private int block = NONE;
        private long used;

        /** Thread: the worker's. What it throws stops the node. */
        @Override
        public void run() {
            SnapshotStream from = stream;
            boolean loaded = from != null && from.load(block, content);
            state = loaded ? State.READY : State.FREE;
        }
    }

    /**
     * @param streams that are served at a time; each has the block it needs and the next one
     */
    BlockBuffers(int streams) {
        this.buffers = new Buffer[2 * streams];
    }

    /** Returns whether a block can be copied; if not it is being fetched. */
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

    /** Copies bytes of a block; returns how many: 0 if it is not at hand. */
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

    /** Has a block read into the buffer that was not used for longest; later, if all are being read into. */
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
