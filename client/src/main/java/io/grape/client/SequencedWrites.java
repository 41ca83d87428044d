package io.grape.client;

import io.grape.codecs.GrapeException;
import io.grape.shards.ShardTable;
import java.util.concurrent.CompletableFuture;

/**
 * Writes whose sequences the program chooses, so that it gives a write the same one after it was killed and started again: with a
 * stable {@link ClientConfig#clientId()} the cluster then answers what it had applied with the earlier outcome.
 *
 * <p>A sequence stands for one write to one group, for ever: the points of one write must belong to one group by {@link #table}, and
 * the same sequence must never be given to other points. Sequences rise; some may be left out. At most {@value ClientConfig#MAX_IN_FLIGHT_LIMIT} lie above what was
 * acknowledged by {@link GrapeClient#acknowledgeThrough}, which must be called before the first write. A client that writes this
 * way must not write in another way. Obtained from {@link GrapeClient#sequenced}. One thread.
 */
public final class SequencedWrites {
    private final RequestRouter router;

    SequencedWrites(RequestRouter router) {
        this.router = router;
    }

    /** Returns the newest shard table that this client holds: whose group each point is. */
    public ShardTable table() {
        return router.table();
    }

    /**
     * Inserts or replaces points of one group.
     *
     * @param collection where
     * @param batch      points of one group, copied before this returns
     * @param sequence   above every earlier one
     * @return completes with the committed outcome, with SEQUENCE_OUT_OF_WINDOW, or with NOT_OWNER if the points belong to several
     *     groups by now, or were elsewhere when their group met this sequence first and refused it for good; nothing of it was done then
     * @throws GrapeException what no node would accept; NOT_OWNER, before anything is sent
     */
    public CompletableFuture<WriteResult> upsertAsync(CollectionInfo collection, PointBatch batch, long sequence) {
        return router.callSequenced(router.request().upsert(collection, batch), sequence);
    }

    /**
     * Removes points of one group; an absent one is not an error. Otherwise as {@link #upsertAsync}.
     *
     * @param ids numeric ids of points of one group
     */
    public CompletableFuture<WriteResult> deleteAsync(CollectionInfo collection, long[] ids, long sequence) {
        return router.callSequenced(router.request().delete(collection, null, ids, null), sequence);
    }
}
