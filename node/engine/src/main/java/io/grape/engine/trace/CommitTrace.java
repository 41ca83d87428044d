package io.grape.engine.trace;

import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.platform.HotPath;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Where consecutive writes of one kind, which a leader appended in one duty cycle, spent their time: from the arrival of
 * the first until the last was applied. Reusable. Belongs to the pipeline thread.
 */
@SuppressWarnings("EnumOrdinal") // indexes a private array
public final class CommitTrace {
    /** The parts of a commit, in order. They do not overlap, so they add up to its total. */
    public enum Stage {
        /** From the arrival until the pipeline takes the write, including admission. */
        QUEUE,
        /** Until the entry is written to the leader's journal, which can wait for an earlier sync. */
        APPEND,
        /** Until the leader's journal is synced, or followers have committed the entry without it. */
        SYNC,
        /** The remaining wait for a majority. Followers work in parallel with the two previous stages. */
        REPLICATION,
        /** Until the entry is applied, including the wait for earlier ones. */
        APPLY;

        /** Returns the name in metrics and in the log. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final RequestTracer tracer;
    private final long[] durationsNs = new long[Stage.values().length];
    private Operation operation = Operation.UPSERT;
    private int collectionId;
    private int groupId;
    private int writes;
    private long lastIndex;
    private long arrivalNs;
    private long appendedNs;
    private long stageStartNs;
    private boolean isLeadershipLost;

    /** Creates a trace that reports to a node's tracer. */
    public CommitTrace(RequestTracer tracer) {
        this.tracer = tracer;
    }

    /** Starts with a write that was appended in the duty cycle that began at {@code cycleNs}. */
    @HotPath
    public void begin(RequestView write, int group, long index, long cycleNs) {
        operation = write.operation();
        collectionId = write.collectionId();
        groupId = group;
        isLeadershipLost = false;
        Arrays.fill(durationsNs, 0);
        writes = 1;
        lastIndex = index;
        appendedNs = cycleNs;
        arrivalNs = cycleNs - tracer.arrivals.ageNs(write.sessionId(), write.correlationId(), cycleNs);
        stageStartNs = arrivalNs;
    }

    /** Adds the group's next write if it has the same duty cycle, operation and collection, and returns whether it did. */
    @HotPath
    public boolean tryAdd(RequestView write, long index, long cycleNs) {
        if (cycleNs != appendedNs || write.operation() != operation || write.collectionId() != collectionId) {
            return false;
        }
        writes++;
        lastIndex = index;
        return true;
    }

    /** Returns the log index of the last write. */
    public long lastIndex() {
        return lastIndex;
    }

    /** Returns when the writes left the {@link Stage#QUEUE}. */
    public long appendedNs() {
        return appendedNs;
    }

    /** Ends the next stage and returns its duration. After the last, writes of points are logged if they were slow. */
    @HotPath
    public long endStage(Stage stage, long nowNs) {
        long durationNs = nowNs - stageStartNs;
        durationsNs[stage.ordinal()] = durationNs;
        stageStartNs = nowNs;
        boolean isLast = stage == Stage.APPLY || isLeadershipLost;
        if (isLast
                && nowNs - arrivalNs >= RequestTracer.SLOW_REQUEST_NS
                && operation.routing().isSharded()) {
            tracer.onSlowCommit(this, nowNs);
        }
        return durationNs;
    }

    /** Makes the current stage the last, because this node can no longer tell whether the writes commit. */
    public void onLeadershipLost() {
        isLeadershipLost = true;
    }

    String describe(long nowNs) {
        StringBuilder line =
                new StringBuilder("collection=").append(PlanText.name(tracer.collectionNames.apply(collectionId)));
        line.append(" group=").append(groupId).append(" operation=").append(operation);
        line.append(isLeadershipLost ? " outcome=LEADERSHIP_LOST" : "");
        line.append(" writes=").append(writes);
        line.append(" totalMs=").append(TimeUnit.NANOSECONDS.toMillis(nowNs - arrivalNs));
        for (Stage stage : Stage.values()) {
            long durationMs = TimeUnit.NANOSECONDS.toMillis(durationsNs[stage.ordinal()]);
            line.append(' ').append(stage.label()).append("Ms=").append(durationMs);
        }
        return line.toString();
    }
}
