package io.grape.client;

import io.grape.client.admin.Rebalance;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.ReplyDecoder;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.CollectionsReplyDecoder.CollectionsDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.RebalanceOperation;
import io.grape.shards.ShardTable;
import java.time.Duration;

/**
 * Manages shard migration and rebalancing. Obtain an instance from {@link GrapeClient#shards}.
 *
 * <p>Thread-safe. All methods except {@link #table} block, so they must not be called on the client's polling thread.
 */
public final class ShardAdmin {
    private static final int NO_GROUP = -1;

    private final RequestRouter router;

    ShardAdmin(RequestRouter router) {
        this.router = router;
    }

    /** Returns a view whose requests have this time limit instead of {@link ClientConfig#requestTimeout()}. */
    public ShardAdmin withTimeout(Duration timeout) {
        return new ShardAdmin(router.withTimeout(timeout.toNanos()));
    }

    /** Returns the client's cached shard table, which is refreshed in the background about once per second. */
    public ShardTable table() {
        return router.table();
    }

    /** Returns the number of a collection's points in the shards of one data group; 0 if it has been dropped. */
    public long points(CollectionInfo collection, int groupId) {
        ClientRequest request =
                router.request().listCollections(collection.name()).toGroup(groupId);
        return router.await(request, ReplyDecoder.countOf(collection, CollectionsDecoder::points));
    }

    /**
     * Starts migrating a shard to another group. Returns once the metadata group's leader has accepted the request;
     * the migration is complete when {@link #table} shows the new owner.
     *
     * @param shard the shard number, from 0 to the shard count minus one
     * @param groupId the destination group
     * @throws io.grape.codecs.GrapeException with {@code INVALID_CONFIGURATION} if the shard or the group does not
     *     exist
     */
    public void move(int shard, int groupId) {
        // The server would interpret NO_GROUP as a request to abort the migration.
        if (groupId == NO_GROUP) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "data group " + groupId + " does not exist; use one of "
                            + RequestRouter.dataGroups(table()).boxed().toList());
        }
        router.await(router.request().moveShard(shard, groupId), ReplyDecoder::write);
    }

    /**
     * Aborts a shard's migration.
     *
     * @param shard the shard number
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the shard is not migrating, or its change of
     *     ownership has been committed
     */
    public void abortMigration(int shard) {
        router.await(router.request().moveShard(shard, NO_GROUP), ReplyDecoder::write);
    }

    /**
     * Computes a rebalancing plan without executing it.
     *
     * @return the moves that would be made now, and their reasons
     */
    public Rebalance plan() {
        return execute(RebalanceOperation.PLAN);
    }

    /**
     * Starts rebalancing, unless a run is already in progress or no shard needs to move. Returns once the metadata
     * group has committed the plan; use {@link #rebalance} to monitor it.
     *
     * @return the new plan, or the one that is already running
     */
    public Rebalance run() {
        return execute(RebalanceOperation.RUN);
    }

    /**
     * Pauses rebalancing until {@link #resume} is called. Migrations that have already started run to completion.
     *
     * @return the plan and its progress
     */
    public Rebalance pause() {
        return execute(RebalanceOperation.PAUSE);
    }

    /**
     * Resumes rebalancing after {@link #pause}.
     *
     * @return the plan and its progress
     */
    public Rebalance resume() {
        return execute(RebalanceOperation.RESUME);
    }

    /** Returns the current or most recent rebalancing plan and its progress. */
    public Rebalance rebalance() {
        return execute(RebalanceOperation.STATUS);
    }

    private Rebalance execute(RebalanceOperation operation) {
        return router.await(router.request().rebalance(operation), ReplyDecoder::rebalance);
    }
}
