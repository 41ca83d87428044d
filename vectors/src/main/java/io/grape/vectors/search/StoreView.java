package io.grape.vectors.search;

import io.grape.vectors.model.Column;
import io.grape.vectors.model.Row;
import io.grape.vectors.model.RowSummary;
import io.grape.vectors.model.VectorValidator;
import io.grape.vectors.model.VectorsException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.LongPredicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads one snapshot of a store at a time. Everything read between {@link #begin} and {@link #end} belongs to the
 * same published state, regardless of concurrent writes. Closing the store waits for {@link #end}.
 *
 * <p>Rows are numbered from 0 in the order in which they were written, and keep their numbers for the life of the
 * store. Deleted and replaced rows remain readable. Every write has a sequence number, which increases by one.
 *
 * <p>All stored bytes are verified before they are returned. A mismatch throws a {@code VectorsException} with
 * {@code CORRUPT_FILE} that names the file. A view keeps its search buffers, so it should be reused. Not thread-safe.
 */
public interface StoreView extends AutoCloseable {
    /** Stands for a row that does not exist. */
    int NO_ROW = -1;

    /**
     * Moves to the latest published snapshot and returns this view.
     *
     * @throws VectorsException with STORE_CLOSED if the store is closed
     */
    StoreView begin();

    /**
     * Moves back from the current snapshot to an earlier {@link #sequence}.
     *
     * @return false, with no effect, if the sequence is later than the current one or precedes the last compaction
     */
    boolean rewindTo(long sequence);

    /** Releases the snapshot, if there is one. */
    void end();

    /** Returns the sequence number of the last write in the snapshot. */
    long sequence();

    /** Returns the number of rows, including those that are not live. */
    int rowCount();

    /** Returns the number of live rows. */
    long size();

    /** Returns the columns. No row has a value in any other column. */
    List<Column> columns();

    /** Returns whether the rows belong to shard keys, so that their ids are not those of the application. */
    default boolean hasShardKeys() {
        return columns().contains(Column.KEYED_ID);
    }

    /** Returns whether a row exists in the snapshot and is neither deleted nor replaced. */
    boolean isLive(int row);

    /**
     * Returns the row that was the n-th to be deleted or replaced, for n from 0 up to {@code rowCount() - size()} of this
     * or any later snapshot.
     */
    int deletedRow(int n);

    /** Returns the live row of a point, or {@link #NO_ROW}. */
    int find(long idHigh, long idLow);

    /** Returns the most significant half of a row's id. */
    long idHigh(int row);

    /** Returns the least significant half of a row's id. */
    long idLow(int row);

    /** Returns the version of a row. */
    long version(int row);

    /** Describes the values of a row without reading them. */
    RowSummary summarize(int row);

    /** Returns a checksum of all values of a row except dense vectors, without reading them. Compaction may change it. */
    int blobChecksum(int row);

    /** Returns whether a row has a value in a column. */
    boolean hasVector(int row, int columnId);

    /**
     * Starts reading a value from disk. Call it for a batch of scattered rows before reading any of them, so that the
     * reads overlap. A scan in row order needs no such call. Ignores rows that are not live.
     *
     * @param columnId a column, {@link Row#PAYLOAD} or {@link Row#ALL_VALUES}
     * @return false if the values appear to be in memory, so that the rest of the batch can be skipped
     */
    default boolean prefetch(int row, int columnId) {
        return false;
    }

    /** Fills {@code target} with the id, version, payload and all vectors of a row, and returns it. */
    Row read(int row, Row target);

    /** Fills {@code target} with the id, the version and one column or {@link Row#PAYLOAD}, and returns it. */
    Row read(int row, int columnId, Row target);

    /**
     * Returns the stored bytes of a row's vector, or none if it has no value in the column. They must not be modified,
     * and are valid until {@code scratch} is used again or the snapshot ends.
     */
    default MemorySegment value(int row, int columnId, Row scratch) {
        read(row, columnId, scratch);
        return MemorySegment.ofArray(scratch.array()).asSlice(scratch.offset(columnId), scratch.length(columnId));
    }

    /**
     * Reports the rows that were appended, deleted, replaced or revised after a sequence number and up to
     * this snapshot, in time proportional to their number. The order is unspecified and rows may repeat.
     */
    default void forEachChangedRow(long afterSequence, IntConsumer action) {
        forEachChangedRow(afterSequence, _ -> false, action);
    }

    /** Like the other overload, but may leave out the revisions whose sequence numbers pass a test. */
    void forEachChangedRow(long afterSequence, LongPredicate ignoresRevision, IntConsumer action);

    /** Returns the live rows whose ids are at least the given one, in ascending unsigned order of id. */
    default RowCursor ascendingIds(long fromHigh, long fromLow, WorkMeter meter) {
        return ascendingIds(fromHigh, fromLow, -1L, meter);
    }

    /** Like the other overload, but visits no id, live or not, whose high half is above the unsigned {@code lastHigh}. */
    RowCursor ascendingIds(long fromHigh, long fromLow, long lastHigh, WorkMeter meter);

    /** Returns the live rows from a position to the end of its section. The store must have shard keys. */
    RowCursor ascending(RowPosition.Order order, RowPosition from, WorkMeter meter);

    /**
     * Returns a scorer for a dense column and one query vector, or for a multi-vector column by MaxSim. The caller
     * charges its work meter.
     *
     * @throws VectorsException with INVALID_VECTOR if the query has the wrong dimension or could overflow a score
     */
    RowScorer scorer(Column column, float[]... query);

    /**
     * Finds the k nearest live rows in a dense column.
     *
     * @throws VectorsException with INVALID_K, INVALID_EF or INVALID_VECTOR
     */
    Hits search(Column column, DirectBuffer query, int offset, int k, SearchParameters parameters);

    /** Like the other overload, with the query in an array instead of as little-endian float32 values. */
    default Hits search(Column column, float[] query, int k, SearchParameters parameters) {
        VectorValidator.requireDimension(column, query);
        ByteBuffer bytes = ByteBuffer.allocate(query.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        bytes.asFloatBuffer().put(query);
        return search(column, new UnsafeBuffer(bytes), 0, k, parameters);
    }

    /**
     * Finds the k live rows of a multi-vector column with the best MaxSim, through its index. The score limit does not apply.
     *
     * @return null if the column has no index
     * @throws VectorsException with INVALID_K, INVALID_EF or INVALID_VECTOR
     */
    default @Nullable Hits searchTokens(Column column, float[][] query, int k, SearchParameters parameters) {
        return null;
    }

    /**
     * Returns the number of rows read since {@link #begin}: one for each vector scored, exactly or by its quantized
     * code, one for each block of a sweep, and one for each call of {@code read}. A row that is read twice counts twice. This measures the cost of a
     * request independently of the machine.
     */
    long rowsRead();

    /** Adds to {@link #rowsRead} the rows that the caller examined without {@code read} or {@code search}. */
    void addRowsRead(long rows);

    /**
     * Finds the k live rows of a dense column with the highest scores. The score limit does not apply.
     *
     * @throws VectorsException with INVALID_K, INVALID_EF or INVALID_VECTOR
     */
    Hits searchByExamples(Column column, ExampleQuery query, int k, SearchParameters parameters);

    /** Ends the snapshot and frees the view's buffers. */
    @Override
    void close();
}
