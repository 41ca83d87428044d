package io.grape.server.ingress;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.store.admission.CandidateScan;
import io.grape.store.group.HostedGroup;
import io.grape.store.request.Replies;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Passes validated writes to the pipelines, holding each write by filter back until its {@link CandidateScan} has ended. The later
 * writes of its session to its group wait behind it, in a <em>lane</em>. The scans at the heads of the lanes take turns. The
 * executor has one slice at a time, so a validation never waits for more.
 *
 * <p>A long scan of an unordered session moves to a side lane, so that later writes overtake it. Two kinds follow it instead:
 *
 * <ul>
 *   <li>Writes by filter. If the retry of a delete finished first, the delete would remove what the application writes next.
 *   <li>Writes sent after it has timed out. They acknowledge its sequence number, so apply would discard it as a duplicate.
 * </ul>
 *
 * <p>Confined to the ingress thread. Does not allocate while it is empty.
 */
final class ScanQueue {
    /** After this many slices, a scan yields to searches, and unordered writes may overtake it. */
    static final int LONG_SCAN_SLICES = 8;

    private static final int MAX_REMEMBERED_SCANS = 1024;

    private final Executor executor;
    private final Host host;
    private final Replies replies;
    private final long maxHeapBytes;
    private final Map<LaneKey, Lane> lanes = new HashMap<>();
    private final Queue<Turn> turns = new ArrayDeque<>();
    private final Set<WaitingWrite.Id> waitingIds = new HashSet<>();
    /** A client resends a write while it is being applied, and the duplicate needs no candidates. */
    private final SequencedSet<WaitingWrite.Id> finishedLongScans = new LinkedHashSet<>();

    private @Nullable Turn running;
    private long bytes;
    private long heapBytes;

    /** What the queue needs from its node. */
    interface Host {
        /** Copies a write to its group's pipeline, or returns false if the pipeline is full. */
        boolean propose(RequestView request, HostedGroup group);

        /** Returns {@code OK} if a write that has waited may still be proposed. */
        ErrorCode recheck(RequestView request, HostedGroup group);

        /** Returns whether a session lets its writes overtake each other. */
        boolean hasUnorderedWrites(long sessionId);

        /** Returns whether searches need the processors now. */
        boolean shouldYield();
    }

    private record LaneKey(long sessionId, int groupId, boolean isSide) {
        static LaneKey of(RequestView request, HostedGroup group) {
            return new LaneKey(request.sessionId(), group.groupId(), false);
        }

        LaneKey side() {
            return new LaneKey(sessionId, groupId, true);
        }
    }

    private static final class Lane {
        final Queue<WaitingWrite> waiting = new ArrayDeque<>();

        /** The sequence number of the write whose scan is in progress. */
        long headSequence;
    }

    /** A scan that has reached the head of its lane. */
    private static final class Turn {
        final WaitingWrite write;
        final CandidateScan scan;
        long heapBytesBeforeSlice;
        int slices;
        boolean hasEnded;
        LaneKey lane;

        Turn(WaitingWrite write, CandidateScan scan, LaneKey lane) {
            this.write = write;
            this.scan = scan;
            this.lane = lane;
        }

        boolean isLong() {
            return slices >= LONG_SCAN_SLICES;
        }
    }

    /** @param maxHeapBytes the heap for all scans, beyond which a write is proposed without candidates */
    ScanQueue(Executor executor, Host host, Replies replies, long maxHeapBytes) {
        this.executor = executor;
        this.host = host;
        this.replies = replies;
        this.maxHeapBytes = maxHeapBytes;
    }

    boolean contains(WaitingWrite.Id id) {
        return waitingIds.contains(id);
    }

    /** Like the other overload, for a write that has no scan and has not been copied. */
    @HotPath
    boolean offer(RequestView request, HostedGroup group) {
        return lanes.isEmpty() ? host.propose(request, group) : offerDuringScan(request, group);
    }

    private boolean offerDuringScan(RequestView request, HostedGroup group) {
        LaneKey key = LaneKey.of(request, group);
        if (!lanes.containsKey(key) && sideLaneFor(key, request, false) == null) {
            return host.propose(request, group);
        }
        return contains(WaitingWrite.Id.of(request)) || offer(new WaitingWrite(request, group));
    }

    /** Proposes or queues a write, or returns false if there is no space for it. */
    boolean offer(WaitingWrite write) {
        write.isByFilter = write.scan != null;
        boolean isFull = waitingIds.size() == AdmissionQueue.MAX_WRITES
                || bytes + write.request.length() > AdmissionQueue.MAX_BYTES;
        if (isFull || heapBytes + heapBytesOf(write) > maxHeapBytes || finishedLongScans.contains(write.id)) {
            write.scan = null;
        }
        LaneKey key = LaneKey.of(write.request, write.group);
        boolean isFirst = !lanes.containsKey(key);
        if (isFirst && write.scan == null && sideLaneFor(key, write.request, write.isByFilter) == null) {
            return host.propose(write.request, write.group);
        }
        if (isFull) {
            return false;
        }
        waitingIds.add(write.id);
        bytes += write.request.length();
        heapBytes += heapBytesOf(write);
        lanes.computeIfAbsent(key, _ -> new Lane()).waiting.add(write);
        if (isFirst) {
            advance(key);
        }
        return true;
    }

    private static long heapBytesOf(WaitingWrite write) {
        return write.scan == null ? 0 : write.scan.heapBytes();
    }

    /** Collects the slice that has finished, starts the next, and returns the amount of work. */
    @HotPath
    int poll() {
        int work = 0;
        if (running != null && running.write.verdict != null) {
            onSlice(running);
            running = null;
            work++;
        }
        for (int remaining = turns.size(); running == null && remaining > 0; remaining--) {
            Turn turn = turns.remove();
            if (turn.isLong() && host.shouldYield()) {
                turns.add(turn);
            } else {
                startSlice(turn);
                work++;
            }
        }
        return work;
    }

    private void startSlice(Turn turn) {
        running = turn;
        turn.heapBytesBeforeSlice = turn.scan.heapBytes();
        turn.write.runOn(executor, () -> turn.hasEnded = turn.scan.runSlice());
    }

    private void onSlice(Turn turn) {
        WaitingWrite write = turn.write;
        turn.slices++;
        heapBytes += turn.scan.heapBytes() - turn.heapBytesBeforeSlice;
        boolean isFinished = turn.hasEnded || write.verdict != ErrorCode.OK || heapBytes > maxHeapBytes;
        if (!isFinished) {
            turns.add(turn);
        } else if (release(write) && turn.isLong()) {
            finishedLongScans.add(write.id);
            if (finishedLongScans.size() > MAX_REMEMBERED_SCANS) {
                finishedLongScans.removeFirst();
            }
        }
        LaneKey lane = turn.lane;
        if (isFinished) {
            advance(lane);
        } else if (!lane.isSide() && turn.isLong() && host.hasUnorderedWrites(lane.sessionId())) {
            Lane side = new Lane();
            side.headSequence = write.request.sequence();
            turn.lane = lane.side();
            lanes.put(turn.lane, side);
            advance(lane);
        }
    }

    /** Releases the writes of a lane up to the next that needs a scan. */
    private void advance(LaneKey key) {
        Lane lane = Objects.requireNonNull(lanes.get(key));
        for (WaitingWrite write = lane.waiting.poll(); write != null; write = lane.waiting.poll()) {
            Lane side = sideLaneFor(key, write.request, write.isByFilter);
            if (side != null) {
                side.waiting.add(write);
            } else if (write.scan == null) {
                release(write);
            } else {
                lane.headSequence = write.request.sequence();
                turns.add(new Turn(write, write.scan, key));
                return;
            }
        }
        lanes.remove(key);
    }

    /** Returns the side lane that a write must follow, if any. */
    private @Nullable Lane sideLaneFor(LaneKey key, RequestView request, boolean isByFilter) {
        Lane side = key.isSide() ? null : lanes.get(key.side());
        return side != null && (isByFilter || request.acknowledgedThrough() >= side.headSequence) ? side : null;
    }

    /** Proposes a write, or rejects it and returns false. */
    private boolean release(WaitingWrite write) {
        waitingIds.remove(write.id);
        bytes -= write.request.length();
        heapBytes -= heapBytesOf(write);
        ErrorCode code = Objects.requireNonNull(write.verdict);
        if (code == ErrorCode.OK) {
            code = host.recheck(write.request, write.group);
        }
        if (write.scan != null) {
            write.scan.finish();
        }
        if (code == ErrorCode.OK && !host.propose(write.request, write.group)) {
            code = ErrorCode.BACK_PRESSURE;
        }
        if (code != ErrorCode.OK) {
            replies.rejected(write.request, code);
        }
        return code == ErrorCode.OK;
    }
}
