package io.grape.store.history;

import io.grape.common.security.Principal;
import io.grape.model.log.LogDecoder;
import io.grape.store.catalog.CollectionDescriptor;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The readable past of one collection in one replica. Times are in seconds since the epoch. Immutable. */
public final class CollectionTimeline {
    private final List<Mark> marks;
    private final long from;
    private final boolean isComplete;
    private final State present;

    /**
     * A collection at one time.
     *
     * @param sequence that of its store
     * @param shards those that the group had; the store may also hold rows of others
     */
    public record State(long sequence, BitSet shards, CollectionDescriptor collection) {}

    /** The points that were written and deleted in one second. */
    public record Change(long second, long written, long deleted) {}

    private CollectionTimeline(List<Mark> marks, long from, boolean isComplete, State present) {
        this.marks = marks.stream().filter(mark -> mark.second >= from).toList();
        this.from = from;
        this.isComplete = isComplete;
        this.present = present;
    }

    /**
     * @param since the second after which no mark is missing
     * @param present the state before the marks were read
     */
    static CollectionTimeline of(List<Mark> marks, long since, State present) {
        List<Mark> current = afterLastStart(marks);
        if (current.size() == marks.size()) {
            return new CollectionTimeline(marks, since + 1, false, present);
        }
        Mark start = marks.get(marks.size() - current.size() - 1);
        boolean isCreation = start.kind == Mark.Kind.CREATION;
        // A break can follow a step back of the clock, which makes all earlier times meaningless.
        long last = start.collectionId == Mark.ALL ? start.second : Math.max(since, start.second);
        return new CollectionTimeline(current, last + 1, isCreation && last == start.second, present);
    }

    static List<Mark> afterLastStart(List<Mark> marks) {
        int first = marks.size();
        while (first > 0 && !marks.get(first - 1).isStart()) {
            first--;
        }
        return marks.subList(first, marks.size());
    }

    /** Leaves out the states before a sequence number, whose rows this replica no longer has. */
    CollectionTimeline fromSequence(long sequence) {
        return after(mark -> mark.sequence < sequence, false);
    }

    /** Leaves out the times before the retention period. */
    CollectionTimeline fromSecond(long second) {
        return second < from ? this : new CollectionTimeline(marks, second, true, present);
    }

    /** Leaves out the times up to the last at which the collection had a name outside a caller's scope. */
    CollectionTimeline visibleTo(Principal caller) {
        return after(
                mark -> caller.isScoped()
                        && mark.kind == Mark.Kind.DEFINITION
                        && !definitionOf(mark).isAccessibleTo(caller),
                true);
    }

    private CollectionTimeline after(Predicate<Mark> isExcluded, boolean isSameOnAllReplicas) {
        return marks.reversed().stream()
                .filter(isExcluded)
                .findFirst()
                .map(last -> new CollectionTimeline(marks, last.second + 1, isSameOnAllReplicas, present))
                .orElse(this);
    }

    private static CollectionDescriptor definitionOf(Mark mark) {
        return new CollectionDescriptor(LogDecoder.definition(mark.data));
    }

    /** Returns the earliest time that can be read. */
    public long from() {
        return from;
    }

    /** Returns whether no other replica can have an earlier time. */
    public boolean isComplete() {
        return isComplete;
    }

    /** Returns the state at a time, which must not precede {@link #from}. */
    public State at(long second) {
        List<Mark> later = marks.stream().filter(mark -> mark.second >= second).toList();
        return new State(
                later.isEmpty() ? present.sequence() : later.getFirst().sequence,
                first(later, Mark.Kind.SHARDS)
                        .map(mark -> BitSet.valueOf(mark.data))
                        .orElse(present.shards()),
                first(later, Mark.Kind.DEFINITION)
                        .map(CollectionTimeline::definitionOf)
                        .orElse(present.collection()));
    }

    private static Optional<Mark> first(List<Mark> marks, Mark.Kind kind) {
        return marks.stream().filter(mark -> mark.kind == kind).findFirst();
    }

    /** Returns the group's shards by the first time at which it had them. */
    public SortedMap<Long, BitSet> shardsByTime() {
        SortedMap<Long, BitSet> shards = new TreeMap<>();
        long start = from;
        for (Mark mark : marks) {
            if (mark.kind == Mark.Kind.SHARDS && mark.second >= start) {
                shards.put(start, BitSet.valueOf(mark.data));
                start = mark.second + 1;
            }
        }
        shards.put(start, present.shards());
        return shards;
    }

    /** Returns the changes of points in the order of their times. A second can have several. */
    public List<Change> changes() {
        return marks.stream()
                .map(mark -> new Change(mark.second, mark.writtenPoints, mark.deletedPoints))
                .filter(change -> change.written() + change.deleted() > 0)
                .toList();
    }
}
