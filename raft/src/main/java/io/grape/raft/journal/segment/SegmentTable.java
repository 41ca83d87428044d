package io.grape.raft.journal.segment;

import io.grape.platform.HotPath;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Maps journal positions to segments, using a lock-free ring indexed by sequence that allocates only when it grows.
 *
 * <p>The pipeline thread adds and removes segments. Any thread may look up a position that was published to it with
 * release/acquire ordering after its segment was added.
 *
 * <p>Invariant: the table contains every sequence in {@code firstSequence .. lastSequence}.
 */
public final class SegmentTable {
    private static final int INITIAL_CAPACITY = 16;

    private final int positionBits;
    private volatile @Nullable Segment[] ring = new Segment[INITIAL_CAPACITY];
    private volatile long firstSequence = 0;
    private long lastSequence = -1;

    /** @param segmentBytes segment size; a power of two */
    public SegmentTable(int segmentBytes) {
        this.positionBits = Integer.numberOfTrailingZeros(segmentBytes);
    }

    /** Returns the sequence of the segment that holds a position. */
    @HotPath
    public long sequenceOf(long position) {
        return position >>> positionBits;
    }

    /** Returns the offset of a position within its segment. */
    @HotPath
    public int offsetOf(long position) {
        return (int) (position & ((1L << positionBits) - 1));
    }

    /** Returns the journal position of an offset within a segment. */
    @HotPath
    public long positionOf(long sequence, int offset) {
        return (sequence << positionBits) + offset;
    }

    /** Returns the segment that holds the position. */
    @HotPath
    public Segment at(long position) {
        return bySequence(position >>> positionBits);
    }

    /** Returns the segment with the given sequence. */
    @HotPath
    public Segment bySequence(long sequence) {
        Segment segment = find(sequence);
        if (segment == null) {
            throw missingSegment(sequence);
        }
        return segment;
    }

    /** Returns the segment with the given sequence, or null if it is not in the table. */
    @HotPath
    public @Nullable Segment find(long sequence) {
        @Nullable Segment[] current = ring;
        Segment segment = current[(int) sequence & (current.length - 1)];
        return segment != null && segment.sequence() == sequence ? segment : null;
    }

    /** Returns the lowest sequence in the table. Thread-safe. */
    public long firstSequence() {
        return firstSequence;
    }

    /**
     * Returns the highest sequence in the table, or {@code firstSequence() - 1} if it is empty. Pipeline thread only.
     */
    public long lastSequence() {
        return lastSequence;
    }

    /** Appends the next segment in sequence. The first segment may have any sequence. */
    public void add(Segment segment) {
        long sequence = segment.sequence();
        if (lastSequence < firstSequence) {
            firstSequence = sequence;
        } else if (sequence != lastSequence + 1) {
            throw new IllegalStateException("segment " + sequence + " does not follow " + lastSequence);
        }
        @Nullable Segment[] current = ring;
        if (sequence - firstSequence >= current.length) {
            current = grow(current);
        }
        current[(int) sequence & (current.length - 1)] = segment;
        lastSequence = sequence;
        ring = current;
    }

    /** Removes and returns the first segment. */
    public Segment removeFirst() {
        Segment segment = bySequence(firstSequence);
        @Nullable Segment[] current = ring;
        current[(int) firstSequence & (current.length - 1)] = null;
        firstSequence = segment.sequence() + 1;
        ring = current;
        return segment;
    }

    private @Nullable Segment[] grow(@Nullable Segment[] old) {
        @Nullable Segment[] larger = Arrays.copyOf(old, 0 == old.length ? INITIAL_CAPACITY : old.length * 2);
        Arrays.fill(larger, null);
        for (long sequence = firstSequence; sequence <= lastSequence; sequence++) {
            larger[(int) sequence & (larger.length - 1)] = old[(int) sequence & (old.length - 1)];
        }
        return larger;
    }

    private static IllegalStateException missingSegment(long sequence) {
        return new IllegalStateException("segment " + sequence + " is not part of the journal");
    }
}
