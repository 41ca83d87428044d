package io.grape.vectors.collection;

import io.grape.vectors.GraphIndexer;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.util.Arrays;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Links what arrives in any collection, a row at a turn, on a thread of its own that parks while there is nothing to do.
 *
 * <p>During a {@link Flood} it throttles itself. Threads: {@link #add}, {@link #hold} and {@link #go} any; the rest the
 * builder's.
 */
public final class IndexBuilder implements Agent {
    /** Nodes that are looked at in a turn when no row waits: each takes some microseconds, where to link a row takes a quarter of a millisecond. */
    private static final int NODES_A_TURN = 4;

    private final LinkingPace pace;

    /** Replaced, never changed. The iterator of a list would be garbage in every turn for as long as the second compiler has not seen to it. */
    @SuppressWarnings("VolatileArrayField")
    private volatile VectorCollection[] collections = {};

    private volatile boolean held;
    private volatile boolean hasHelpers;
    private volatile boolean expectsSearches;
    private volatile boolean isReady;

    /** Links whatever arrives at once. */
    public IndexBuilder() {
        this(LinkingPace.AT_ONCE);
    }

    /** @param pace says when linking may wait for better times */
    public IndexBuilder(LinkingPace pace) {
        this.pace = pace;
    }

    /** Links nothing until {@link #go}: a process that starts has better use for its cores. */
    public void hold() {
        held = true;
    }

    /** Links from now on. */
    public void go() {
        held = false;
    }

    /** Has long tails coded from now on, also those that nobody has searched yet. Any thread. */
    public void expectSearches() {
        expectsSearches = true;
    }

    /** Returns whether every collection was {@linkplain GraphIndexer#isReadyForSearches ready for searches} in the last turn. Any thread. */
    public boolean isReadyForSearches() {
        return isReady;
    }

    /** Takes over the linking of a collection, until it is closed. */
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
     * Another thread for the linking of all collections. Ends before this one.
     *
     * @param number tells its thread from others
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
        // Whoever asks for helpers has cores to spare.
        return hasHelpers ? collection.buildWork(1) : collection.linkUnlessFlooded(SystemNanoClock.INSTANCE);
    }

    private void forgetIfClosed(VectorCollection collection, VectorsException e) {
        if (e.reason() != Reason.STORE_CLOSED) {
            throw e;
        }
        remove(collection);
        collection.endBuilding();
    }

    /** Makes every graph durable as it is. */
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
