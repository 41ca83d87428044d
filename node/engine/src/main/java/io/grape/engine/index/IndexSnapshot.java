package io.grape.engine.index;

import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.util.List;
import org.apache.lucene.index.DirectoryReader;
import org.roaringbitmap.RoaringBitmap;
import org.slf4j.LoggerFactory;

/**
 * The index of a store as of one sequence number. Immutable and reference-counted through its reader.
 *
 * @param layout the fields and columns that every document has
 * @param indexed the rows that have a document; each was live and matched its document at {@code sequence}
 * @param pending the other rows that may have been live at {@code sequence}
 * @param cacheKey identifies the snapshot without keeping it reachable
 */
record IndexSnapshot(
        DirectoryReader reader,
        List<IndexSegment> segments,
        IndexLayout layout,
        long sequence,
        RoaringBitmap indexed,
        RoaringBitmap pending,
        Object cacheKey) {
    /**
     * Returns the I/O error behind a failure that Lucene could not declare, or the JVM's report of an unreadable mapping.
     * Rethrows cancellation and store errors.
     */
    static IOException readFailure(Throwable failure) {
        if (!(failure instanceof RuntimeException unchecked)) {
            return new IOException("cannot read a mapped file", failure);
        }
        if (!(failure instanceof VectorsException) && failure.getCause() instanceof IOException cause) {
            return cause;
        }
        throw unchecked;
    }

    void release() {
        try {
            reader.decRef();
        } catch (IOException ex) {
            LoggerFactory.getLogger(IndexSnapshot.class)
                    .warn("Failed to close payload index reader: error=\"{}\"", ex.toString());
        }
    }
}
