package io.grape.vectors.segment;

import io.grape.platform.HotPath;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.VectorsException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.roaringbitmap.RoaringBitmap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rows of an open store in which a vector or payload has failed its checksum.
 *
 * <p>A row stays listed after its point is deleted or the value is replaced, because the files still hold the damaged
 * bytes. Read the row to learn whether its point is affected. Thread-safe; only adding a row takes a lock.
 */
public final class StoreDamage {
    private static final Logger LOG = LoggerFactory.getLogger(StoreDamage.class);
    private static final int MAX_LOGGED_ROWS = 16;

    private final Path directory;
    private final RecordTable records;
    private volatile Policy policy = Policy.NEVER;
    /** Copy-on-write. */
    private volatile RoaringBitmap rows = new RoaringBitmap();

    /** Decides whether a store stays in use despite damaged values. Called on any thread; must not block. */
    @FunctionalInterface
    public interface Policy {
        /** Treats a damaged value like any other corruption. This is the default. */
        Policy NEVER = () -> false;

        /** Returns whether damage that is found now fails only the operations that need the value. */
        boolean toleratesDamage();

        /** Reports that the store in a directory has found another damaged row. */
        default void onDamage(Path store) {}
    }

    StoreDamage(Path directory, RecordTable records) {
        this.directory = directory;
        this.records = records;
    }

    /** Sets the policy for damage that is found from now on. */
    public void setPolicy(Policy next) {
        policy = next;
    }

    /** Returns whether no damage is known. */
    @HotPath
    public boolean isEmpty() {
        return rows.isEmpty();
    }

    /** Returns whether a row is listed. */
    public boolean contains(int row) {
        return rows.contains(row);
    }

    /** Returns the listed rows in ascending order. */
    public IntStream rows() {
        return rows.stream();
    }

    /** Lists a row without involving the policy, and returns whether it is new. */
    public synchronized boolean add(int row, VectorsException mismatch) {
        if (contains(row)) {
            return false;
        }
        RoaringBitmap next = rows.clone();
        next.add(row);
        // Extensive damage is mostly contiguous, so runs keep the copies small.
        next.runOptimize();
        rows = next;
        if (next.getCardinality() <= MAX_LOGGED_ROWS) {
            LOG.error(
                    "Stored value damaged: row={} error=\"{}\". Check the disk; 'grape status' names the affected points",
                    row,
                    mismatch.getMessage());
        }
        return true;
    }

    /** Lists a row if the policy tolerates damage, and otherwise throws the mismatch. */
    void tolerate(int row, VectorsException mismatch) {
        if (!policy.toleratesDamage()) {
            throw mismatch;
        }
        if (!contains(row) && add(row, mismatch)) {
            policy.onDamage(directory);
        }
    }

    /** Like {@link #tolerate}, and returns the exception for an operation that needs the value. */
    DamagedPointException failure(int row, VectorsException mismatch) {
        tolerate(row, mismatch);
        return new DamagedPointException(
                records.get(row, StoreFiles.ID_HIGH), records.get(row, StoreFiles.ID_LOW), mismatch);
    }
}
