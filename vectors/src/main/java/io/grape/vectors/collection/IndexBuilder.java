package io.grape.vectors.collection;

import io.grape.vectors.GraphIndexer;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.util.Arrays;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Agent that inserts new rows into the graphs of all registered collections, one row per collection per duty cycle.
 * Write bursts are throttled by {@link Flood}.
 *
 * <p>{@link #add}, {@link #hold} and {@link #go} may be called from any thread. Other methods run on the builder
 * thread unless noted.
 */
public final class IndexBuilder implements Agent {
    /**
     * Nodes maintained per duty cycle when there is no backlog. Each takes a few microseconds, compared with about
     * 250 for an insertion.
     */
    private static final int NODES_A_TURN = 4;

    private final LinkingPace pace;

    /**
     * Copy-on-write. An array is used because a list iterator would allocate on every duty cycle until C2 compiles
     * the loop.
     */
    @SuppressWarnings("VolatileArrayField")
    private volatile VectorCollection[] collections = {};

    private volatile boolean held;
    private volatile boolean hasHelpers;
    private volatile boolean expectsSearches;
    private volatile boolean isReady;

    /** Creates a builder that indexes rows as soon as they arrive. */
    public IndexBuilder() {
        this(LinkingPace.AT_ONCE);
    }

    /**
     * Creates a builder.
     *
     * @param pace decides when indexing is deferred
     */
    public IndexBuilder(LinkingPace pace) {
        this.pace = pace;
    }

    /** Pauses indexing until {@link #go} is called, for example to free CPU during startup. */
    public void hold() {
        held = true;
    }

    /** Resumes indexing. */
    public void go() {
        held = false;
    }

    /** Enables quantization of large backlogs even before their first search. Thread-safe. */
    public void expectSearches() {
        expectsSearches = true;
    }

    /**
     * Returns whether every collection was {@linkplain GraphIndexer#isReadyForSearches ready for searches} in the
     * last duty cycle. Thread-safe.
     */
    public boolean isReadyForSearches() {
        return isReady;
    }

    /** Registers a collection, which is then indexed until it is closed. */
    public synchronized void add(VectorCollection collection) {
        VectorCollection[] more = Arrays.copyOf(collections, collections.length + 1);
        more[more.length - 1] = collection;
        collections = more;
    }

    private synchronized void remove(VectorCollection collection) {
        collections = Arrays.stream(collections)
                .filter(other -> !other.equals(collection))
                .toArray(VectorCollection[]::new);
    }

    /**
     * Creates an agent for an additional indexing thread. It must be closed before this builder.
     *
     * @param number suffix of the worker's thread name
     */
    public IndexHelper newHelper(int number) {
        hasHelpers = true;
        return new IndexHelper(() -> collections, pace, number);
    }

    @Override
    public int doWork() {
        if (held) {
            return 0;
        }
        int done = 0;
        boolean areReady = true;
        for (VectorCollection collection : collections) {
            try {
                done += turn(collection);
                areReady = areReady && collection.isReadyForSearches();
            } catch (VectorsException e) {
                forgetIfClosed(collection, e);
            }
        }
        if (areReady != isReady) {
            isReady = areReady;
        }
        return done;
    }

    private int turn(VectorCollection collection) {
        if (!collection.mayLink(pace)) {
            return collection.checkpointWork();
        }
        if (collection.tailRows() == 0) {
            return collection.buildWork(NODES_A_TURN);
        }
        if (expectsSearches) {
            collection.expectSearches();
        }
        // Additional workers imply spare cores, so there is no need to throttle.
        return hasHelpers ? collection.buildWork(1) : collection.linkUnlessFlooded(SystemNanoClock.INSTANCE);
    }

    private void forgetIfClosed(VectorCollection collection, VectorsException e) {
        if (e.reason() != Reason.STORE_CLOSED) {
            throw e;
        }
        remove(collection);
        collection.endBuilding();
    }

    /** Checkpoints every graph and releases the indexers. */
    @Override
    public void onClose() {
        for (VectorCollection collection : collections) {
            try {
                collection.checkpointIndex();
                collection.endBuilding();
            } catch (VectorsException e) {
                forgetIfClosed(collection, e);
            }
        }
    }

    @Override
    public String roleName() {
        return "index";
    }
}
