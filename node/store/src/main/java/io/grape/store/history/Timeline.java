package io.grape.store.history;

import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.Names;
import io.grape.platform.HotPath;
import io.grape.store.catalog.Collection;
import java.util.BitSet;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * Notes when a replica's collections change, as a {@link Mark} before each collection's first change in a second. The state at a time is
 * that of the first mark at or after it, or else the present one. A mark is therefore added before its change becomes visible.
 *
 * <p>Times come from the log, so replicas agree on them, and a replay gives the same marks. The group's clock never goes back. Once it has
 * reached a time, the state at that time is final.
 *
 * <p>Does nothing until it is started. Confined to the apply thread, except for the package-private getters.
 */
public final class Timeline {
    /** Before feature version 6, a write has its table epoch in place of a time, which is far below this. */
    private static final long MIN_TIME_MS = 1_000_000_000_000L;

    /** After a larger step back of the leader's clock, it is not known which times were right. */
    private static final long MAX_STEP_BACK_SECONDS = 60;

    private final Queue<Mark> unsaved = new ConcurrentLinkedQueue<>();
    private final Int2ObjectHashMap<Mark> pointMarks = new Int2ObjectHashMap<>();
    private final AtomicLong revision = new AtomicLong();
    private @Nullable EpochClock localClock;
    private volatile long second;
    private long shardsMarkedSecond;
    private long lastBreakSecond;
    private long markCount;

    Timeline() {}

    void start(long recoveredSecond, EpochClock clock) {
        second = recoveredSecond;
        localClock = clock;
    }

    /** Sets the clock to the time at which the leader proposed the entry that is being applied. */
    @HotPath
    public void onTime(long timeMs) {
        if (localClock == null) {
            return;
        }
        if (timeMs < MIN_TIME_MS) {
            onUnknownTime();
        } else if (timeMs / 1000 < second - MAX_STEP_BACK_SECONDS) {
            breakAt(timeMs / 1000);
        } else {
            onEarlierTime(timeMs);
        }
    }

    /** Like {@link #onTime}, for a time that may be long before the proposal. */
    @HotPath
    public void onEarlierTime(long timeMs) {
        if (timeMs / 1000 > second) {
            second = timeMs / 1000;
            pointMarks.clear();
        }
    }

    /** Ends the history before a change that has no time. That was not later than now. */
    public void onUnknownTime() {
        if (localClock != null) {
            breakAt(Math.max(second, localClock.time() / 1000));
        }
    }

    /** Ends the history before a snapshot replaces the stores, whose sequence numbers may then differ. */
    public void onSnapshot() {
        lastBreakSecond = 0;
        onUnknownTime();
    }

    private void breakAt(long breakSecond) {
        if (breakSecond != lastBreakSecond || breakSecond != second) {
            lastBreakSecond = breakSecond;
            add(new Mark(Mark.ALL, Mark.Kind.BREAK, breakSecond, 0));
            second = breakSecond;
            shardsMarkedSecond = 0;
            pointMarks.clear();
        }
    }

    /** Call before an entry changes points. Allocates at most once a second for each collection. */
    @HotPath
    public void beforeWrite(Collection collection) {
        if (localClock != null && !pointMarks.containsKey(collection.id())) {
            markPoints(collection);
        }
    }

    private void markPoints(Collection collection) {
        Mark mark = new Mark(
                collection.id(), Mark.Kind.POINTS, second, collection.store().sequence());
        pointMarks.put(collection.id(), mark);
        add(mark);
    }

    /** Counts the changes that followed {@link #beforeWrite}. */
    @HotPath
    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    public void afterWrite(int collectionId, long writtenPoints, long deletedPoints) {
        Mark mark = pointMarks.get(collectionId);
        if (mark != null) {
            mark.writtenPoints += writtenPoints;
            mark.deletedPoints += deletedPoints;
        }
    }

    /** Call before the group gains or loses shards, with those that it has. */
    public void beforeShardsChange(List<Collection> collections, BitSet shards) {
        if (localClock != null && shardsMarkedSecond != second) {
            shardsMarkedSecond = second;
            byte[] bitmap = shards.toByteArray();
            collections.forEach(collection -> add(new Mark(
                    collection.id(),
                    Mark.Kind.SHARDS,
                    second,
                    collection.store().sequence(),
                    bitmap)));
        }
    }

    /** Call before a collection is created or altered. */
    public void beforeDefinition(@Nullable Collection existing, CollectionDefinition next) {
        if (localClock == null || (existing != null && existing.definition().equals(next))) {
            return;
        }
        // Until a restore or copy has its name, it has only some of its points.
        if (existing == null || Names.isStaging(existing.name())) {
            add(new Mark(next.id(), Mark.Kind.CREATION, second, 0));
        } else {
            add(new Mark(
                    next.id(),
                    Mark.Kind.DEFINITION,
                    second,
                    existing.store().sequence(),
                    existing.encodedDefinition()));
        }
    }

    private void add(Mark mark) {
        unsaved.add(mark);
        markCount++;
        if (mark.kind != Mark.Kind.POINTS) {
            revision.incrementAndGet();
        }
    }

    /** Makes the counts of all marks so far final, and returns the number of those marks. */
    long seal() {
        pointMarks.clear();
        return markCount;
    }

    /** Returns the marks that are in no file yet, oldest first. */
    Queue<Mark> unsaved() {
        return unsaved;
    }

    /** Returns the group's clock, in seconds since the epoch. */
    long second() {
        return second;
    }

    /** Returns a number that grows with every mark of something other than points. */
    long revision() {
        return revision.get();
    }
}
