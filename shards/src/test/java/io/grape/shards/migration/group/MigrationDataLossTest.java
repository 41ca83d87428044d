package io.grape.shards.migration.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.ShardGroup;
import io.grape.shards.ShardHash;
import io.grape.shards.ShardTable;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.DestinationView;
import io.grape.shards.migration.MigrationCoordinator;
import io.grape.shards.migration.MigrationGuards;
import io.grape.shards.migration.MigrationLimits;
import io.grape.shards.migration.MigrationStep;
import io.grape.shards.migration.MigrationTable;
import io.grape.shards.ring.ConsistentHashRing;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Regression tests for known ways to lose data during a shard migration. */
class MigrationDataLossTest {
    private static final int SHARD = 3;
    private static final UnsafeBuffer NO_ROWS = new UnsafeBuffer(new byte[0]);

    private final StubStagingArea sourceStaging = new StubStagingArea();
    private final StubStagingArea destinationStaging = new StubStagingArea();
    private final GroupShards source = new GroupShards(8, 100, sourceStaging, MigrationGuards.ALL);
    private final GroupShards destination = new GroupShards(8, 100, destinationStaging, MigrationGuards.ALL);
    private final MigrationTable migrations = new MigrationTable(MigrationGuards.ALL);
    private ShardTable table = new ShardTable(
            1,
            new short[8],
            new long[] {1, 1, 1, 1, 1, 1, 1, 1},
            List.of(new ShardGroup(0, -1, List.of()), new ShardGroup(1, -1, List.of())));

    private void begin() {
        source.assignInitialShard(SHARD);
        assertThat(migrations.start(table, SHARD, 0, 1, 1)).isTrue();
        assertThat(destination.beginImport(SHARD, 1)).isTrue();
        assertThat(source.beginExport(SHARD, 1)).isTrue();
    }

    @Test
    void emptyChunkDoesNotEndRound() {
        begin();
        assertThat(destination.importChunk(chunk(0, 10, 1, 0, false), NO_ROWS, 0, 0))
                .isEqualTo(ChunkResult.ACCEPTED);
        assertThat(destination.destination(SHARD).ownership().stagedIndex()).isZero();
        assertThat(nextStep()).isEqualTo(MigrationStep.COPY);
        assertThat(destination.verify(SHARD, 1, 10, ContentDigest.EMPTY))
                .isEqualTo(DestinationView.Verification.PENDING);

        assertThat(destination.importChunk(chunk(0, 10, 1, 1, true), NO_ROWS, 0, 0))
                .isEqualTo(ChunkResult.ROUND_COMPLETE);
        assertThat(destination.destination(SHARD).ownership().stagedIndex()).isEqualTo(10);
    }

    @Test
    void sourceIsNotPurgedUntilPublishedRowsAreVerified() {
        begin();
        destination.importChunk(chunk(0, 10, 1, 0, true), NO_ROWS, 0, 0);
        ContentDigest sealed = ContentDigest.EMPTY;
        assertThat(source.seal(SHARD, 1, 10, sealed)).isTrue();
        assertThat(source.purge(SHARD, 1)).as("before the commit").isFalse();
        assertThat(destination.verify(SHARD, 1, 10, sealed)).isEqualTo(DestinationView.Verification.EQUAL);
        migrations.ready(SHARD, 1);
        table = migrations.commit(table, SHARD, 1);
        destinationStaging.published = new ContentDigest(1, 2, 3);
        assertThat(destination.takeOwnership(Map.of(SHARD, 1L), true)).containsExactly(SHARD);
        assertThat(source.drop(SHARD, 1, 1)).isTrue();

        assertThat(nextStep())
                .as("published rows differ from the verified copy, so the source must keep its rows")
                .isEqualTo(MigrationStep.ALARM);
    }

    @Test
    void repeatedVerificationComputesDigestOnce() {
        begin();
        destination.verify(SHARD, 1, 10, ContentDigest.EMPTY);
        destination.importChunk(chunk(0, 10, 1, 0, true), NO_ROWS, 0, 0);
        destination.verify(SHARD, 1, 10, ContentDigest.EMPTY);

        assertThat(destination.verify(SHARD, 1, 10, ContentDigest.EMPTY)).isEqualTo(DestinationView.Verification.EQUAL);
        assertThat(destinationStaging.digestCalls).isOne();
    }

    @Test
    void mismatchedCopyIsAbortedAndDiscarded() {
        begin();
        destination.importChunk(chunk(0, 10, 1, 0, true), NO_ROWS, 0, 0);
        source.seal(SHARD, 1, 10, new ContentDigest(1, 7, 7));
        assertThat(destination.verify(SHARD, 1, 10, source.source(SHARD).sealedDigest()))
                .isEqualTo(DestinationView.Verification.DIFFERENT);
        assertThat(nextStep()).isEqualTo(MigrationStep.ABORT);
        assertThat(migrations.abort(SHARD, 1)).isTrue();
        assertThat(nextStep()).isEqualTo(MigrationStep.CLEAN_SOURCE);
        assertThat(source.abort(SHARD, 1)).isTrue();
        assertThat(nextStep()).isEqualTo(MigrationStep.CLEAN_DESTINATION);
        assertThat(destination.abort(SHARD, 1)).isTrue();
        assertThat(destinationStaging.discarded).isTrue();
        assertThat(nextStep()).isEqualTo(MigrationStep.FINISH);
        assertThat(source.access(SHARD)).isEqualTo(ShardAccess.OWNED);
        assertThat(destination.access(SHARD)).isEqualTo(ShardAccess.NOT_OWNED);
    }

    @Test
    void pointToShardMappingIsStable() {
        SplittableRandom random = new SplittableRandom(7);
        for (int i = 0; i < 10_000; i++) {
            int collection = random.nextInt(1, 100);
            long idHigh = random.nextLong();
            long idLow = random.nextLong();
            int shard = table.shardOf(collection, idHigh, idLow);
            assertThat(shard).isEqualTo(ShardHash.shardOf(ShardHash.hash(collection, idHigh, idLow), 3));
            assertThat(table.withOwner(SHARD, 1).shardOf(collection, idHigh, idLow))
                    .as("a migration never changes a point's shard")
                    .isEqualTo(shard);
        }
    }

    @Test
    void ringPreferenceIncludesEveryNode() {
        ConsistentHashRing ring = ConsistentHashRing.of(Map.of(1, 1.0, 2, 1.0, 3, 2.0, 4, 1.0));
        for (int unit = 0; unit < 64; unit++) {
            assertThat(ring.preferenceList(unit, 4)).containsExactlyInAnyOrder(1, 2, 3, 4);
        }
    }

    @Test
    void neitherGroupAcceptsWritesDuringCutover() {
        begin();
        destination.importChunk(chunk(0, 10, 1, 0, true), NO_ROWS, 0, 0);
        assertThat(destination.access(SHARD))
                .as("staging a copy does not grant ownership")
                .isEqualTo(ShardAccess.NOT_OWNED);
        source.seal(SHARD, 1, 10, ContentDigest.EMPTY);
        assertThat(source.access(SHARD)).isEqualTo(ShardAccess.SEALED);
        assertThat(source.onTimeout(SHARD, 1)).isFalse();
        assertThat(source.access(SHARD)).isEqualTo(ShardAccess.SEALED);
        destination.verify(SHARD, 1, 10, ContentDigest.EMPTY);
        assertThat(destination.takeOwnership(Map.of(SHARD, 1L), false)).isEmpty();
        assertThat(destination.takeOwnership(Map.of(SHARD, 1L), true)).containsExactly(SHARD);
        source.drop(SHARD, 1, 1);
        assertThat(source.access(SHARD)).isEqualTo(ShardAccess.NOT_OWNED);
        int movedToOffset = 8 + 16 * SHARD + 12;
        assertThat(new UnsafeBuffer(source.encode()).getInt(movedToOffset)).isEqualTo(1);
        assertThat(destination.access(SHARD)).isEqualTo(ShardAccess.SEALED);
        assertThat(destination.open(SHARD, 1, false)).isFalse();
        assertThat(destination.open(SHARD, 1, true)).isTrue();
        assertThat(destination.access(SHARD)).isEqualTo(ShardAccess.OWNED);
    }

    @Test
    void corruptChunkIsRejectedAndRetrySucceeds() {
        begin();
        UnsafeBuffer rows = new UnsafeBuffer(new byte[] {1, 2, 3});
        assertThat(destination.importChunk(chunk(0, 10, 1, 0, true), rows, 0, 3))
                .isEqualTo(ChunkResult.CORRUPT);
        assertThat(destination.cursor(SHARD)).isEqualTo(new ChunkCursor(0, 0, 0));
        ChunkHeader validHeader = new ChunkHeader(1, SHARD, 0, 10, 1, 0, 1, true, DestinationShard.crc(rows, 0, 3));
        assertThat(destination.importChunk(validHeader, rows, 0, 3)).isEqualTo(ChunkResult.ROUND_COMPLETE);
    }

    @Test
    void changesBeyondHeapLimitAreSpilledInLogOrder() {
        begin();
        for (int i = 0; i <= 100; i++) {
            source.recordChange(SHARD, 1, 0, -i, i + 1L);
        }
        assertThat(source.changesAfter(SHARD, 0)).isEqualTo(new ShardChanges(List.of(), 7));
        assertThat(sourceStaging.spilled)
                .extracting(ShardChanges.Change::index)
                .hasSize(101)
                .isSorted();
        assertThat(nextStep()).isEqualTo(MigrationStep.COPY);
    }

    @Test
    void onlyRoundsThatDoNotConvergeAreLimited() {
        begin();
        int round = 0;
        for (int rows = 1 << 30; rows >= 1 << 13; rows /= 2) {
            completeRound(++round, rows);
        }
        for (int i = 1; i < MigrationLimits.DEFAULT.maxRounds(); i++) {
            completeRound(++round, 1 << 13);
        }
        assertThat(nextStep()).isEqualTo(MigrationStep.SEAL);
    }

    private void completeRound(int round, int rows) {
        assertThat(nextStep()).as("round %d", round).isEqualTo(MigrationStep.COPY);
        int crc = DestinationShard.crc(NO_ROWS, 0, 0);
        destination.importChunk(new ChunkHeader(1, SHARD, round - 1, round, round, 0, rows, true, crc), NO_ROWS, 0, 0);
    }

    private MigrationStep nextStep() {
        return MigrationCoordinator.next(
                migrations.all().getFirst(),
                source.source(SHARD),
                destination.destination(SHARD),
                MigrationLimits.DEFAULT,
                false);
    }

    private static ChunkHeader chunk(long from, long to, long attempt, int sequence, boolean isLast) {
        return new ChunkHeader(1, SHARD, from, to, attempt, sequence, 0, isLast, DestinationShard.crc(NO_ROWS, 0, 0));
    }

    /** Stores no rows and returns the digests configured by the test. */
    private static final class StubStagingArea implements StagingArea {
        private ContentDigest published = ContentDigest.EMPTY;
        private boolean discarded;
        private int digestCalls;
        private List<ShardChanges.Change> spilled = List.of();

        @Override
        public int spill(int spillId, List<ShardChanges.Change> changes) {
            spilled = changes;
            return 7;
        }

        @Override
        public void discardSpill(int spillId) {}

        @Override
        public void begin(int shard, long migrationId) {}

        @Override
        public void applyChunk(int shard, long migrationId, DirectBuffer rows, int offset, int length) {}

        @Override
        public ContentDigest digest(int shard, long migrationId) {
            digestCalls++;
            return ContentDigest.EMPTY;
        }

        @Override
        public void publish(int shard, long migrationId) {}

        @Override
        public Map<Integer, ContentDigest> drainPublishedDigests() {
            return Map.of(SHARD, published);
        }

        @Override
        public void discard(int shard, long migrationId) {
            discarded = true;
        }
    }
}
