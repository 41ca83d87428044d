package io.grape.shards.migration;

/**
 * A group's durable ownership and migration state for one shard.
 *
 * <p>Immutable. Each transition method corresponds to a command in the group's log and returns the resulting state.
 * It returns this instance if the command is a duplicate, is stale or is rejected by a guard.
 *
 * @param owner whether the group owns the shard and therefore serves reads
 * @param exporting id of the outgoing migration, or 0
 * @param sealedFor id of the migration that blocks writes, or 0; set on the source once sealed and on the destination
 *     until opened
 * @param sealedIndex last index of the shard's data when the source was sealed, or {@link #NOT_SEALED}
 * @param staging id of the incoming migration, or 0; staged rows are invisible to readers
 * @param stagedIndex index up to which the staged copy is complete
 * @param closedThrough highest migration id that this group has closed
 */
public record ShardHolding(
        boolean owner,
        long exporting,
        long sealedFor,
        long sealedIndex,
        long staging,
        long stagedIndex,
        long closedThrough) {
    /** No sealed index is known. */
    public static final long NOT_SEALED = -1;

    /** Returns the initial state of the group that owns the shard. */
    public static ShardHolding owned() {
        return new ShardHolding(true, 0, 0, NOT_SEALED, 0, 0, 0);
    }

    /** Returns the initial state of a group that does not own the shard. */
    public static ShardHolding none() {
        return new ShardHolding(false, 0, 0, NOT_SEALED, 0, 0, 0);
    }

    /** Returns whether writes are accepted. Checked when a write arrives and again when it is applied. */
    public boolean acceptsWrites() {
        return owner && sealedFor == 0;
    }

    /** Step 1: the destination starts staging a copy. */
    public ShardHolding importBegin(long migrationId, HandoffGuards guards) {
        boolean applies = !owner && staging == 0 && guards.isLive(migrationId, closedThrough);
        return applies ? new ShardHolding(false, 0, 0, NOT_SEALED, migrationId, 0, closedThrough) : this;
    }

    /** Step 2: the source pins a snapshot and retains subsequent operations. */
    public ShardHolding exportBegin(long migrationId, HandoffGuards guards) {
        boolean applies = acceptsWrites() && exporting == 0 && guards.isLive(migrationId, closedThrough);
        return applies ? new ShardHolding(true, migrationId, 0, NOT_SEALED, 0, 0, closedThrough) : this;
    }

    /** Steps 3, 4 and 6: the destination stages the operations in {@code (from, to]}. */
    public ShardHolding stage(long migrationId, long from, long to, HandoffGuards guards) {
        boolean applies = staging == migrationId && to > stagedIndex && guards.mayStage(stagedIndex, from);
        return applies ? new ShardHolding(owner, 0, 0, NOT_SEALED, migrationId, to, closedThrough) : this;
    }

    /** Step 5: the source blocks further writes. */
    public ShardHolding seal(long migrationId, long lastIndex) {
        boolean applies = owner && exporting == migrationId && sealedFor == 0;
        return applies ? new ShardHolding(true, exporting, migrationId, lastIndex, 0, 0, closedThrough) : this;
    }

    /**
     * Step 6: returns whether the destination's copy is complete. An empty copy response does not imply completeness.
     */
    public boolean isReady(long migrationId, long sealedIndexOfSource, HandoffGuards guards) {
        return staging == migrationId && guards.isReady(stagedIndex, sealedIndexOfSource);
    }

    /** Step 9: the destination takes ownership of the staged rows and serves reads. Writes remain blocked. */
    public ShardHolding own(long migrationId, boolean commitIsCommitted, HandoffGuards guards) {
        boolean applies =
                staging == migrationId && guards.mayOwn(commitIsCommitted) && guards.isLive(migrationId, closedThrough);
        return applies ? closed(true, migrationId).sealedFor(migrationId) : this;
    }

    /** Step 10: the source releases the shard after the commit. */
    public ShardHolding drop(long migrationId, HandoffGuards guards) {
        boolean applies =
                exporting == migrationId && sealedFor == migrationId && guards.isLive(migrationId, closedThrough);
        return applies ? closed(false, migrationId) : this;
    }

    /** Step 11: the destination starts accepting writes. */
    public ShardHolding open(long migrationId, boolean sourceHasLetGo, HandoffGuards guards) {
        boolean applies = isToBeOpened() && sealedFor == migrationId && guards.mayOpen(sourceHasLetGo);
        return applies ? closed(true, migrationId) : this;
    }

    private boolean isToBeOpened() {
        return owner && exporting == 0 && sealedFor != 0;
    }

    /** Resumes writes on the source. The default guards allow this only after a committed abort. */
    public ShardHolding unseal(long migrationId, boolean abortIsCommitted, HandoffGuards guards) {
        return exporting == migrationId && guards.mayUnseal(abortIsCommitted) ? closed(true, migrationId) : this;
    }

    /** Closes an aborted migration on either group. Ownership is unchanged. */
    public ShardHolding abort(long migrationId, HandoffGuards guards) {
        if (exporting == migrationId || staging == migrationId) {
            return unsealOrClean(migrationId, guards);
        }
        boolean unheard = exporting == 0 && staging == 0 && !isToBeOpened() && migrationId > closedThrough;
        return unheard ? closed(owner, migrationId) : this;
    }

    private ShardHolding unsealOrClean(long migrationId, HandoffGuards guards) {
        return owner ? unseal(migrationId, true, guards) : closed(false, migrationId);
    }

    private ShardHolding sealedFor(long migrationId) {
        return new ShardHolding(owner, exporting, migrationId, sealedIndex, staging, stagedIndex, closedThrough);
    }

    private ShardHolding closed(boolean owns, long migrationId) {
        return new ShardHolding(owns, 0, 0, NOT_SEALED, 0, 0, Math.max(closedThrough, migrationId));
    }

    /** Appends the 52-byte encoding of this value. */
    public void encode(Bytes out) {
        out.putInt(owner ? 1 : 0)
                .putLong(exporting)
                .putLong(sealedFor)
                .putLong(sealedIndex)
                .putLong(staging)
                .putLong(stagedIndex)
                .putLong(closedThrough);
    }

    /** Reads a value written by {@link #encode}. */
    public static ShardHolding decode(Bytes in) {
        return new ShardHolding(
                in.getInt() != 0, in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }
}
