package io.grape.store.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.DeleteEncoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.model.key.ShardKey;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.shards.ShardHash;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Requests;
import io.grape.store.testing.StateMachineFixture;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriteAdmissionTest {
    private static final int KEYED = ShardHash.BY_KEY_FLAG | 1;
    private static final int UNKEYED = 2;
    private static final byte[] KEY = ShardKey.of("acme").toBytes();

    private final TestAdmission admission = new TestAdmission(0);
    private StateMachineFixture replica;

    @BeforeEach
    void createCollections(@TempDir Path directory) {
        replica = new StateMachineFixture(directory, 10);
        CollectionSchema schema = CollectionSchema.of(1, Metric.DOT);
        replica.apply(new Requests().create(1, 1, "keyed", schema.sharding(Sharding.BY_KEY)));
        replica.apply(new Requests().create(1, 2, "unkeyed", schema));
    }

    @AfterEach
    void close() {
        replica.close();
    }

    /** The table epoch is that of a retry, for which no later check reads the key. */
    private ErrorCode admitDelete(int collectionId, byte[] key, long expectedVersion) {
        var delete = new DeleteEncoder().wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder());
        delete.collectionId(collectionId).sequence(3).tableEpoch(0);
        delete.pointsCount(1).next().expectedVersion(expectedVersion);
        RequestView request = new RequestView();
        request.tryWrap(
                delete.buffer(), 0, delete.putShardKey(key, 0, key.length).limit());
        return admission.validate(request, replica.machine);
    }

    @Test
    void shardKeyThatApplyCouldNotReadStaysOutOfTheLog() {
        byte[] tooLong = new byte[ShardKey.MAX_BYTES + 2];
        tooLong[0] = 1;
        for (byte[] key : List.of(new byte[] {0}, new byte[] {2, 'a'}, new byte[10], tooLong)) {
            assertThat(admitDelete(KEYED, key, 1)).isIn(ErrorCode.MALFORMED_REQUEST, ErrorCode.VALIDATION_FAILED);
        }
        assertThat(admitDelete(KEYED, KEY, 1)).isEqualTo(ErrorCode.OK);
    }

    @Test
    void shardKeyIsRequiredExactlyUnderCustomSharding() {
        assertThat(admitDelete(KEYED, new byte[0], 1)).isEqualTo(ErrorCode.BAD_REQUEST);
        assertThat(admitDelete(UNKEYED, KEY, 1)).isEqualTo(ErrorCode.BAD_REQUEST);
        assertThat(admitDelete(UNKEYED, new byte[0], 1)).isEqualTo(ErrorCode.OK);
    }

    @Test
    void invalidWriteIsNotToldToRetryAndOnlyAdmittedWritesArePending() {
        OwnedShards shards = replica.machine.shards();
        IntStream.range(0, shards.shardCount())
                .forEach(shard -> shards.throttled().set(shard, true));
        assertThat(admitDelete(KEYED, KEY, -5)).isEqualTo(ErrorCode.MALFORMED_MESSAGE);
        assertThat(admitDelete(KEYED, KEY, 1)).isEqualTo(ErrorCode.BACK_PRESSURE);
        assertThat(replica.machine.pendingWrites().bytes()).isZero();

        IntStream.range(0, shards.shardCount())
                .forEach(shard -> shards.throttled().set(shard, false));
        assertThat(admitDelete(KEYED, KEY, 1)).isEqualTo(ErrorCode.OK);
        assertThat(replica.machine.pendingWrites().bytes()).isPositive();
    }

    @Test
    void tinyPointsFillTheBudgetOnlyIfTheyAreInFlight() {
        long inFlightBytes = 192 << 20;
        var leader = new TestAdmission(inFlightBytes);
        Requests upsert = new Requests().upsert(1, 3, 0, UNKEYED, 0, false, new float[100][1]);
        RequestView request = new RequestView();
        request.tryWrap(upsert.buffer(), 0, upsert.length());
        assertThat(leader.validate(request, replica.machine)).isEqualTo(ErrorCode.OK);

        replica.machine.pendingWrites().add(inFlightBytes);
        assertThat(leader.validate(request, replica.machine)).isEqualTo(ErrorCode.MEMORY_LIMIT);
    }
}
