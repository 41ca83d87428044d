package io.grape.shards.rebalance;

import io.grape.shards.migration.ByteCursor;
import io.grape.shards.planner.MoveReason;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * The metadata group's replicated rebalancing state. Only committed commands modify it, and a command whose
 * preconditions do not hold is ignored.
 *
 * <pre>
 * Rebalancing v1, little-endian
 * offset  size  field    meaning
 *      0     4  version  1
 *      4     8  runId    id of the current or most recent run
 *     12     4  running  1 while the run is in progress
 *     16     4  paused   1 while rebalancing is paused
 *     20     4  count    number of moves
 *      +    32  move     int shard, int from, int to, int reason (0 to 3), long bytes, long migrationId
 * </pre>
 *
 * <p>Confined to the apply thread, except for {@link #currentRun()}, which is thread-safe.
 */
public final class RebalanceState {
    private static final int VERSION = 1;
    private static final int MOVE_BYTES = 32;
    private static final List<MoveReason> REASONS =
            List.of(MoveReason.REPAIR, MoveReason.ZONE, MoveReason.COUNT, MoveReason.LOAD);

    private volatile RebalanceRun run = RebalanceRun.NONE;

    /** Returns the run as of the last applied command. Thread-safe. */
    public RebalanceRun currentRun() {
        return run;
    }

    /** Returns the code that represents a reason in commands and serialized state. */
    public static int codeOf(MoveReason reason) {
        return REASONS.indexOf(reason);
    }

    /** Returns the reason for a code. Unknown codes from newer versions map to the lowest-priority reason. */
    public static MoveReason reasonOf(int code) {
        return code >= 0 && code < REASONS.size() ? REASONS.get(code) : REASONS.getLast();
    }

    /** Starts a run. Returns false if one is in progress, the id is out of sequence or there are no moves. */
    public boolean start(long runId, List<RebalanceMove> moves) {
        RebalanceRun current = run;
        if (current.isRunning() || runId != current.runId() + 1 || moves.isEmpty()) {
            return false;
        }
        run = new RebalanceRun(runId, true, current.isPaused(), moves);
        return true;
    }

    /** Finishes a run. Returns false if that run is not in progress. */
    public boolean finish(long runId) {
        RebalanceRun current = run;
        if (!current.isRunning() || runId != current.runId()) {
            return false;
        }
        run = new RebalanceRun(runId, false, current.isPaused(), current.moves());
        return true;
    }

    /** Pauses or resumes rebalancing. */
    public void setPaused(boolean isPaused) {
        RebalanceRun current = run;
        run = new RebalanceRun(current.runId(), current.isRunning(), isPaused, current.moves());
    }

    /** Serializes the state deterministically. */
    public byte[] encode() {
        RebalanceRun current = run;
        ByteCursor bytes = new ByteCursor()
                .putInt(VERSION)
                .putLong(current.runId())
                .putInt(current.isRunning() ? 1 : 0)
                .putInt(current.isPaused() ? 1 : 0)
                .putInt(current.moves().size());
        for (RebalanceMove move : current.moves()) {
            bytes.putInt(move.shard())
                    .putInt(move.from())
                    .putInt(move.to())
                    .putInt(codeOf(move.reason()))
                    .putLong(move.bytes())
                    .putLong(move.migrationId());
        }
        return bytes.toArray();
    }

    /**
     * Replaces the contents with state written by {@link #encode}.
     *
     * @throws IllegalArgumentException if the input is malformed or has an unsupported version
     */
    public void decode(DirectBuffer state, int offset, int length) {
        ByteCursor bytes = new ByteCursor(state, offset, length);
        bytes.requireVersion(VERSION, "rebalancing");
        long runId = bytes.getLong();
        boolean isRunning = bytes.getInt() != 0;
        boolean isPaused = bytes.getInt() != 0;
        int count = bytes.getCount(MOVE_BYTES);
        List<RebalanceMove> moves = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            int shard = bytes.getInt();
            int from = bytes.getInt();
            int to = bytes.getInt();
            MoveReason reason = REASONS.get(bytes.getIntBelow(REASONS.size()));
            moves.add(new RebalanceMove(shard, from, to, reason, bytes.getLong(), bytes.getLong()));
        }
        run = new RebalanceRun(runId, isRunning, isPaused, moves);
    }
}
