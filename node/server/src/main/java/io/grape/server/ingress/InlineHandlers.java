package io.grape.server.ingress;

import io.grape.cluster.migration.MigrationRequester;
import io.grape.codecs.BackPressure;
import io.grape.codecs.Operation;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MoveShardDecoder;
import io.grape.common.HandlerRegistry;
import io.grape.server.session.ReplyPublisher;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.store.group.HostedGroups;
import java.util.List;

/** Registers the handler of each inline operation. Each delegates to the component that owns the state involved. */
final class InlineHandlers {
    private InlineHandlers() {}

    /**
     * Creates the handlers for the ingress thread.
     *
     * @param toPipeline forwards a request to the pipeline that owns the group's log
     */
    static HandlerRegistry<InlineHandler> create(
            InlineHandler toPipeline,
            InlineHandler pins,
            InlineHandler backups,
            InlineHandler timeMarks,
            InlineHandler embeddings,
            RequestDispatcher.AdminHandlers controllers,
            ShardRouter router,
            ReplyPublisher replies) {
        return HandlerRegistry.<InlineHandler>builder(Operation.Kind.INLINE)
                .add(Operation.READ_CHANGES, toPipeline)
                .add(Operation.CHANGE_PIN, pins)
                .add(Operation.RECORD_BACKUP, backups)
                .add(Operation.MARK_TIME, timeMarks)
                .add(Operation.EMBED, embeddings)
                .add(Operation.MOVE_SHARD, moveShard(controllers.migrations(), router, replies))
                .add(Operation.REBALANCE, controllers.rebalance())
                .add(
                        Operation.CHANGE_PLACEMENT,
                        (request, group) -> controllers.admin().changePlacement(request))
                .add(
                        Operation.PLACEMENT_QUERY,
                        (request, group) -> controllers.admin().queryPlacement(request))
                .add(
                        Operation.JOIN_CLUSTER,
                        (request, group) -> controllers.admin().join(request))
                .build();
    }

    /**
     * Replies once the metadata group has accepted the request. The shard table shows when the migration is complete.
     */
    private static InlineHandler moveShard(MigrationRequester moves, ShardRouter router, ReplyPublisher replies) {
        MoveShardDecoder move = new MoveShardDecoder();
        return (request, group) -> {
            long sessionId = request.sessionId();
            long correlationId = request.correlationId();
            request.decode(move);
            int shard = move.shard();
            boolean isAbort = move.destination() < 0;
            ErrorCode result = moves.request(move.shard(), move.destination(), code -> {
                if (code == ErrorCode.OK) {
                    replies.written(sessionId, correlationId, 0, 1, false);
                } else if (code == ErrorCode.BACK_PRESSURE) {
                    replies.rejected(sessionId, correlationId, BackPressure.CLUSTER_CHANGE.error());
                } else if (isAbort && code == ErrorCode.INVALID_CONFIGURATION) {
                    String text = "shard " + shard
                            + " has no uncommitted migration to abort; to undo a committed one, move the shard back";
                    replies.rejected(sessionId, correlationId, code, -1, text);
                } else {
                    replies.rejected(sessionId, correlationId, code);
                }
            });
            return result == ErrorCode.INVALID_CONFIGURATION
                    ? request.reject(result, describeInvalidMove(move, router.table()))
                    : result;
        };
    }

    private static String describeInvalidMove(MoveShardDecoder move, ShardTable table) {
        if (move.shard() < 0 || move.shard() >= table.shardCount()) {
            return "shard " + move.shard() + " does not exist; use a shard between 0 and " + (table.shardCount() - 1);
        }
        List<Integer> dataGroups = table.groups().stream()
                .map(ShardGroup::groupId)
                .filter(groupId -> groupId != HostedGroups.METADATA)
                .toList();
        return "data group " + move.destination() + " does not exist; use one of " + dataGroups;
    }
}
