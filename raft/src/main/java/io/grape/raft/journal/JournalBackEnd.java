package io.grape.raft.journal;

import io.grape.raft.journal.segment.AppendBackEnd;

/** The method used to write batches to segment files. */
public enum JournalBackEnd {
    /** Positional writes; readers use a read-only mapping. */
    WRITE,
    /** Writes through a writable memory mapping. */
    MAPPED;

    AppendBackEnd newAppender() {
        return switch (this) {
            case WRITE -> new AppendBackEnd.PositionalWrite();
            case MAPPED -> new AppendBackEnd.MappedStore();
        };
    }
}
