package io.grape.vectors.collection;

import io.grape.vectors.GraphIndexer;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.function.Supplier;
import org.agrona.concurrent.Agent;

/**
 * Agent that inserts rows in parallel with an {@link IndexBuilder} when a collection has a large backlog.
 *
 * <p>The builder remains responsible for opening, checkpointing and repairing graphs, and for logging warnings. With
 * workers, a graph's edges depend on thread timing, so replicas may return different approximate results.
 */
public final class IndexHelper implements Agent {
    /** Smaller backlogs are left to the builder. */
    private static final int LEAST_ROWS = 256;

    private static final int ROWS_A_TURN = 1;

    private final Supplier<VectorCollection[]> collections;
    private final LinkingPace pace;
    private final int number;
    private final IdentityHashMap<VectorCollection, GraphIndexer> linking = new IdentityHashMap<>();
    private VectorCollection[] seen = {};

    /**
     * Creates a worker.
     *
     * @param collections supplies the builder's copy-on-write array of collections
     * @param pace the builder's indexing policy
     */
    IndexHelper(Supplier<VectorCollection[]> collections, LinkingPace pace, int number) {
        this.collections = collections;
        this.pace = pace;
        this.number = number;
    }

    @Override
    @SuppressWarnings({"ReferenceEquality", "ArrayEquals"}) // the array is copy-on-write
    public int doWork() {
        VectorCollection[] now = collections.get();
        if (now != seen) {
            seen = now;
            forgetClosed();
        }
        int done = 0;
        for (VectorCollection collection : now) {
            if (collection.tailRows() >= LEAST_ROWS && collection.mayLink(pace)) {
                done += link(collection);
            }
        }
        return done;
    }

    private int link(VectorCollection collection) {
        try {
            GraphIndexer helper = linking.get(collection);
            if (helper == null) {
                helper = collection.newHelper();
                linking.put(collection, helper);
            }
            return helper.buildWork(ROWS_A_TURN);
        } catch (VectorsException e) {
            // The builder hits the same error, and either logs it or removes the collection.
            if (e.reason() == Reason.BUDGET_EXCEEDED
                    || e.reason() == Reason.DISK_FULL
                    || e.reason() == Reason.STORE_CLOSED) {
                return 0;
            }
            throw e;
        }
    }

    private void forgetClosed() {
        for (Iterator<VectorCollection> known = linking.keySet().iterator(); known.hasNext(); ) {
            VectorCollection collection = known.next();
            if (!Arrays.asList(seen).contains(collection)) {
                GraphIndexer helper = linking.get(collection);
                if (helper != null) {
                    helper.close();
                }
                known.remove();
            }
        }
    }

    @Override
    public void onClose() {
        linking.values().forEach(GraphIndexer::close);
        linking.clear();
    }

    @Override
    public String roleName() {
        return "index-" + number;
    }
}
