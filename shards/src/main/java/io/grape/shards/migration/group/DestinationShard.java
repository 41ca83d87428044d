package io.grape.shards.migration.group;

import io.grape.shards.migration.ByteCursor;
import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.DestinationView;
import io.grape.shards.migration.DestinationView.Verification;
import io.grape.shards.migration.ImportProgress;
import io.grape.shards.migration.MigrationGuards;
import io.grape.shards.migration.ShardOwnershipState;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;

/**
 * Tracks the copy progress and verification result of an incoming shard.
 *
 * <p>A round's chunks must arrive in order and belong to one attempt. Only the end marker advances the staged index.
 * A higher attempt may restart the round because staging rows is idempotent.
 *
 * <p>Confined to the apply thread.
 */
final class DestinationShard {

    private ShardOwnershipState ownership;
    private int rounds;
    private long lastRoundRows;
    private long roundEndIndex;
    private long attempt;
    private int nextSequence;
    private long roundRows;
    private Verification verification = Verification.PENDING;
    private ContentDigest digest = ContentDigest.EMPTY;

    DestinationShard(ShardOwnershipState ownership) {
        this.ownership = ownership;
    }

    ShardOwnershipState ownership() {
        return ownership;
    }

    DestinationView view() {
        return new DestinationView(ownership, rounds, lastRoundRows, verification, ImportProgress.NONE);
    }

    ChunkCursor cursor() {
        return new ChunkCursor(ownership.stagedIndex(), attempt, nextSequence);
    }

    ChunkResult validate(ChunkHeader chunk, MigrationGuards guards) {
        if (ownership.staging() != chunk.migrationId()
                || !guards.isActive(chunk.migrationId(), ownership.closedThrough())
                || verification != Verification.PENDING
                || chunk.toIndex() <= ownership.stagedIndex()
                || chunk.attempt() < attempt) {
            return ChunkResult.STALE;
        }
        boolean isNewAttempt = chunk.attempt() > attempt;
        int expectedSequence = isNewAttempt ? 0 : nextSequence;
        if (!guards.mayStage(ownership.stagedIndex(), chunk.fromIndex())
                || !guards.mayStage(expectedSequence, chunk.sequence())) {
            boolean isStale = chunk.fromIndex() < ownership.stagedIndex() || chunk.sequence() < expectedSequence;
            return isStale ? ChunkResult.STALE : ChunkResult.GAP;
        }
        if (!isNewAttempt && chunk.toIndex() != roundEndIndex) {
            return ChunkResult.GAP;
        }
        return chunk.isLast() ? ChunkResult.ROUND_COMPLETE : ChunkResult.ACCEPTED;
    }

    ChunkResult importChunk(
            ChunkHeader chunk, DirectBuffer rows, int offset, int length, StagingArea staging, MigrationGuards guards) {
        ChunkResult result = validate(chunk, guards);
        if (result != ChunkResult.ACCEPTED && result != ChunkResult.ROUND_COMPLETE) {
            return result;
        }
        if (crc(rows, offset, length) != chunk.crc()) {
            return ChunkResult.CORRUPT;
        }
        if (chunk.attempt() != attempt) {
            attempt = chunk.attempt();
            roundEndIndex = chunk.toIndex();
            roundRows = 0;
            staging.beginAttempt(chunk.shard(), chunk.migrationId());
        }
        staging.applyChunk(chunk.shard(), chunk.migrationId(), rows, offset, length);
        nextSequence = chunk.sequence() + 1;
        roundRows += chunk.rows();
        if (result == ChunkResult.ROUND_COMPLETE) {
            ownership = ownership.stage(chunk.migrationId(), ownership.stagedIndex(), chunk.toIndex(), guards);
            // A larger shard needs more rounds at the same write rate, so those that converge are not limited.
            rounds += 4 * roundRows < 3 * lastRoundRows ? 0 : 1;
            lastRoundRows = roundRows;
        }
        return result;
    }

    static int crc(DirectBuffer rows, int offset, int length) {
        CRC32C crc = new CRC32C();
        byte[] array = rows.byteArray();
        if (array != null) {
            crc.update(array, rows.wrapAdjustment() + offset, length);
        } else {
            byte[] copy = new byte[length];
            rows.getBytes(offset, copy);
            crc.update(copy);
        }
        return (int) crc.getValue();
    }

    /**
     * Compares the staged copy with the sealed source. The digest is computed only once, when the copy is complete,
     * so repeated calls are cheap and the result is final.
     */
    Verification verify(
            long migrationId,
            long sealedIndex,
            ContentDigest sealedDigest,
            Supplier<ContentDigest> stagedDigest,
            MigrationGuards guards) {
        if (verification == Verification.PENDING && sealedDigest.equals(ContentDigest.UNMATCHABLE)) {
            verification = Verification.DIFFERENT;
        } else if (verification == Verification.PENDING && ownership.isReady(migrationId, sealedIndex, guards)) {
            digest = stagedDigest.get();
            verification = digest.equals(sealedDigest) ? Verification.EQUAL : Verification.DIFFERENT;
        }
        return verification;
    }

    boolean mayOwn(long migrationId, boolean migrationCommitted, MigrationGuards guards) {
        return !ownership.takeOwnership(migrationId, migrationCommitted, guards).equals(ownership);
    }

    void takeOwnership(
            long migrationId, boolean migrationCommitted, ContentDigest publishedDigest, MigrationGuards guards) {
        ownership = ownership.takeOwnership(migrationId, migrationCommitted, guards);
        verification = verification == Verification.EQUAL && publishedDigest.equals(digest)
                ? Verification.EQUAL
                : Verification.DIFFERENT;
    }

    boolean open(long migrationId, boolean sourceReleased, MigrationGuards guards) {
        return transitionTo(ownership.open(migrationId, sourceReleased, guards));
    }

    boolean abort(long migrationId, MigrationGuards guards) {
        return transitionTo(ownership.abort(migrationId, guards));
    }

    private boolean transitionTo(ShardOwnershipState next) {
        boolean applies = !next.equals(ownership);
        ownership = next;
        return applies;
    }

    void encode(ByteCursor out) {
        ownership.encode(out);
        out.putInt(rounds)
                .putLong(lastRoundRows)
                .putLong(roundEndIndex)
                .putLong(attempt)
                .putInt(nextSequence)
                .putLong(roundRows)
                .putInt(Verification.BY_CODE.indexOf(verification));
        digest.encode(out);
    }

    static DestinationShard decode(ByteCursor in) {
        DestinationShard shard = new DestinationShard(ShardOwnershipState.decode(in));
        shard.rounds = in.getInt();
        shard.lastRoundRows = in.getLong();
        shard.roundEndIndex = in.getLong();
        shard.attempt = in.getLong();
        shard.nextSequence = in.getInt();
        shard.roundRows = in.getLong();
        shard.verification = Verification.BY_CODE.get(in.getIntBelow(Verification.BY_CODE.size()));
        shard.digest = ContentDigest.decode(in);
        return shard;
    }
}
