package io.grape.client;

import io.grape.codecs.sbe.RebalanceWish;
import io.grape.shards.ShardTable;

/** What an operator does with shards. Any thread; waits for answers, so not for a reply's callback. */
public final class ShardAdmin {
    private static final int NO_GROUP = -1;

    private final GrapeClient client;
    private final RequestRouter router;

    ShardAdmin(GrapeClient client, RequestRouter router) {
        this.client = client;
        this.router = router;
    }

    /** Returns the newest shard table that this client holds. It learns of a newer one within a moment. */
    public ShardTable table() {
        return router.table();
    }

    /**
     * Asks for a shard to be handed to another group. Returns as soon as the leader of group 0 has taken it up: the table
     * tells when it has moved.
     *
     * @param shard   0 to below the number of shards
     * @param groupId that is to own it
     * @throws io.grape.codecs.GrapeException INVALID_CONFIGURATION for a shard or a group that there is not
     */
    public void move(int shard, int groupId) {
        client.checkNotPolling();
        GrapeClient.await(router.call(router.request().moveShard(shard, groupId), ReplyDecoder::write));
    }

    /** Gives up the migration of a shard; without effect once it is committed. */
    public void giveUp(int shard) {
        client.checkNotPolling();
        GrapeClient.await(router.call(router.request().moveShard(shard, NO_GROUP), ReplyDecoder::write));
    }

    /** Returns what a rebalancing would move now, and why; moves nothing. */
    public Rebalance plan() {
        return ask(RebalanceWish.PLAN);
    }

    /**
     * Begins to carry out a plan. Returns as soon as the log of group 0 has it: {@link #rebalance} tells how it is
     * doing. A plan that runs already is returned instead; one without moves is not begun.
     */
    public Rebalance run() {
        return ask(RebalanceWish.RUN);
    }

    /** Lets no further shard begin to move by a plan, until {@link #resume}; moves that go on are finished. */
    public Rebalance pause() {
        return ask(RebalanceWish.PAUSE);
    }

    /** Goes on. */
    public Rebalance resume() {
        return ask(RebalanceWish.RESUME);
    }

    /** Returns the plan that runs or ran last, and how it is doing. */
    public Rebalance rebalance() {
        return ask(RebalanceWish.STATUS);
    }

    private Rebalance ask(RebalanceWish wish) {
        client.checkNotPolling();
        return GrapeClient.await(router.call(router.request().rebalance(wish), ReplyDecoder::rebalance));
    }
}
