package io.grape.raft.journal;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.raft.journal.segment.Segment;
import io.grape.raft.journal.segment.SegmentDescriptor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Locale;

/** The method used to append batches to segment files. Both produce the same files, so it may differ on every start. */
public enum JournalBackEnd {
    /** Positional writes and {@code fdatasync}; readers use a read-only mapping. */
    WRITE,
    /** Copies into a writable memory mapping, and {@code msync} of the written range. */
    MAPPED;

    /** Returns the name in a configuration file. */
    public String configName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the back end with a {@link #configName}.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if there is none
     */
    public static JournalBackEnd ofConfigName(String name) {
        for (JournalBackEnd backEnd : values()) {
            if (backEnd.configName().equals(name)) {
                return backEnd;
            }
        }
        throw new GrapeException(
                ErrorCode.INVALID_CONFIGURATION, "journal.back-end: '" + name + "' is not one of write, mapped");
    }

    /** Writes the remaining bytes of {@code source} at an offset. Called on the pipeline thread. */
    void write(Segment segment, int offset, ByteBuffer source) throws IOException {
        // A killed process can stop a copy at any byte. Recovery discards a torn batch, but rejects a torn segment
        // header.
        if (this == MAPPED && offset >= SegmentDescriptor.HEADER_LENGTH) {
            segment.file().writeMapped(segment.mapping(), source, offset);
        } else {
            segment.file().write(source, offset);
        }
    }

    /** Makes {@code [from, to)} durable. Called on the sync thread. */
    void sync(Segment segment, int from, int to) throws IOException {
        if (this == MAPPED) {
            segment.file().syncMapped(segment.mapping(), from, to - from);
        }
        if (this == WRITE || from < SegmentDescriptor.HEADER_LENGTH) {
            segment.file().sync();
        }
    }
}
