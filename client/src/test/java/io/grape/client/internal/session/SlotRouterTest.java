package io.grape.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.DeleteEncoder;
import io.grape.codecs.sbe.GetEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.StatusEncoder;
import io.grape.codecs.sbe.UpsertEncoder;
import io.grape.shards.ShardTable;
import io.grape.shards.table.InitialShardTable;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Verifies that a resent request is routed by its points, using the latest shard table. */
class SlotRouterTest {
    private static final int COLLECTION = 7;
    private static final ShardTable TABLE = InitialShardTable.of(16, 3, List.of(1));

    private final SlotRouter router = new SlotRouter();
    private final RequestSlot slot = new RequestSlot(0);

    private static long idOf(int group) {
        return LongStream.range(1, 10_000)
                .filter(id -> TABLE.groupOf(TABLE.shardOf(COLLECTION, 0, id)) == group)
                .findFirst()
                .orElseThrow();
    }

    private int upsert(long... ids) {
        UpsertEncoder.PointsEncoder points = new UpsertEncoder()
                .wrapAndApplyHeader(slot.buffer(), 0, new MessageHeaderEncoder())
                .collectionId(COLLECTION)
                .pointsCount(ids.length);
        for (long id : ids) {
            points.next().id().high(0).low(id);
        }
        return router.groupOf(slot, TABLE);
    }

    private int delete(long... ids) {
        DeleteEncoder.PointsEncoder points = new DeleteEncoder()
                .wrapAndApplyHeader(slot.buffer(), 0, new MessageHeaderEncoder())
                .collectionId(COLLECTION)
                .pointsCount(ids.length);
        for (long id : ids) {
            points.next().id().high(0).low(id);
        }
        return router.groupOf(slot, TABLE);
    }

    private int get(long... ids) {
        GetEncoder.PointsEncoder points = new GetEncoder()
                .wrapAndApplyHeader(slot.buffer(), 0, new MessageHeaderEncoder())
                .collectionId(COLLECTION)
                .pointsCount(ids.length);
        for (long id : ids) {
            points.next().id().high(0).low(id);
        }
        return router.groupOf(slot, TABLE);
    }

    @Test
    void routesPointsToCurrentOwner() {
        slot.groupId = 1;
        for (int group = 1; group <= 3; group++) {
            long id = idOf(group);
            assertThat(upsert(id, id)).isEqualTo(group);
            assertThat(delete(id, id)).isEqualTo(group);
            assertThat(get(id, id)).as("its submitter routes a read again").isEqualTo(SlotRouter.MULTIPLE_GROUPS);
        }
    }

    @Test
    void pointsOfDifferentGroupsRequireSplit() {
        slot.groupId = 2;
        assertThat(upsert(idOf(2), idOf(2), idOf(3))).isEqualTo(SlotRouter.MULTIPLE_GROUPS);
        assertThat(delete(idOf(1), idOf(2))).isEqualTo(SlotRouter.MULTIPLE_GROUPS);
        assertThat(get(idOf(3), idOf(1))).isEqualTo(SlotRouter.MULTIPLE_GROUPS);
    }

    @Test
    void shardDependsOnCollectionId() {
        long id = LongStream.range(1, 10_000)
                .filter(candidate -> TABLE.groupOf(TABLE.shardOf(COLLECTION, 0, candidate)) == 1
                        && TABLE.groupOf(TABLE.shardOf(COLLECTION + 1, 0, candidate)) == 2)
                .findFirst()
                .orElseThrow();
        assertThat(upsert(id)).isEqualTo(1);
    }

    @Test
    void requestWithoutPointsKeepsItsGroup() {
        slot.groupId = 2;
        new StatusEncoder().wrapAndApplyHeader(slot.buffer(), 0, new MessageHeaderEncoder());
        assertThat(router.groupOf(slot, TABLE)).isEqualTo(2);
        assertThat(upsert()).isEqualTo(2);
        assertThat(delete()).isEqualTo(2);
    }
}
