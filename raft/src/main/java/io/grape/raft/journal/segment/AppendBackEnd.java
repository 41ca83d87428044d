package io.grape.raft.journal.segment;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Strategy for writing to a segment and syncing it. Stateless, so the pipeline and sync threads share one instance. */
public interface AppendBackEnd {
    /** Returns whether segments must be mapped for writing. */
    boolean mapsWritable();

    /** Writes the remaining bytes of {@code source} at an offset. Called on the pipeline thread. */
    void write(Segment segment, int offset, ByteBuffer source) throws IOException;

    /** Makes {@code [from, to)} durable. Called on the sync thread. */
    void sync(Segment segment, int from, int to) throws IOException;

    /** Appends with positional writes and syncs the whole file. The mapping is used only for reading. */
    final class PositionalWrite implements AppendBackEnd {
        @Override
        public boolean mapsWritable() {
            return false;
        }

        @Override
        public void write(Segment segment, int offset, ByteBuffer source) throws IOException {
            segment.file().write(source, offset);
        }

        @Override
        public void sync(Segment segment, int from, int to) throws IOException {
            segment.file().sync();
        }
    }

    /** Appends through a writable mapping and syncs the written range. */
    final class MappedStore implements AppendBackEnd {
        @Override
        public boolean mapsWritable() {
            return true;
        }

        @Override
        public void write(Segment segment, int offset, ByteBuffer source) throws IOException {
            try {
                segment.mapping().put(offset, source, source.position(), source.remaining());
                source.position(source.limit());
            } catch (InternalError e) {
                // The JVM reports an I/O error on a mapped page as InternalError.
                throw new IOException("writing to the mapping of " + segment.path() + " failed", e);
            }
        }

        @Override
        public void sync(Segment segment, int from, int to) throws IOException {
            segment.file().syncMapped(segment.mapping(), from, to - from);
        }
    }
}
