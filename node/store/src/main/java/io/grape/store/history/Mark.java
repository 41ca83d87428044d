package io.grape.store.history;

import java.nio.ByteBuffer;

/** The state of one collection just before a change. Only the apply thread adds to its counts. */
final class Mark {
    /** The collection id of a mark that concerns all collections. */
    static final int ALL = 0;

    private static final Kind[] KINDS = Kind.values();
    private static final int FIXED_BYTES = 41;
    private static final byte[] NO_DATA = {};

    /** What changed. The ordinals are part of the file format. */
    enum Kind {
        /** The points, possibly many times in this second. */
        POINTS,
        /** The group's shards. The data is their earlier bitmap. */
        SHARDS,
        /** The definition. The data is the earlier one. */
        DEFINITION,
        /** The collection came into being, and has no earlier state. */
        CREATION,
        /** The earlier states cannot be read. */
        BREAK
    }

    final int collectionId;
    final Kind kind;

    /** The time of the change, in seconds since the epoch. */
    final long second;

    /** The sequence number of the collection's store before the change. */
    final long sequence;

    final byte[] data;
    volatile long writtenPoints;
    volatile long deletedPoints;

    Mark(int collectionId, Kind kind, long second, long sequence, byte[] data) {
        this.collectionId = collectionId;
        this.kind = kind;
        this.second = second;
        this.sequence = sequence;
        this.data = data;
    }

    Mark(int collectionId, Kind kind, long second, long sequence) {
        this(collectionId, kind, second, sequence, NO_DATA);
    }

    boolean concerns(int id) {
        return collectionId == id || collectionId == ALL;
    }

    /** Returns whether history begins after this mark. */
    boolean isStart() {
        return kind == Kind.CREATION || kind == Kind.BREAK;
    }

    int encodedLength() {
        return FIXED_BYTES + data.length;
    }

    @SuppressWarnings("EnumOrdinal") // documented as part of the format
    void encode(ByteBuffer target) {
        target.putInt(collectionId).put((byte) kind.ordinal()).putLong(second).putLong(sequence);
        target.putLong(writtenPoints).putLong(deletedPoints).putInt(data.length).put(data);
    }

    static Mark decode(ByteBuffer source) {
        int collectionId = source.getInt();
        Kind kind = KINDS[source.get()];
        long second = source.getLong();
        long sequence = source.getLong();
        long written = source.getLong();
        long deleted = source.getLong();
        byte[] data = new byte[source.getInt()];
        source.get(data);
        Mark mark = new Mark(collectionId, kind, second, sequence, data);
        mark.writtenPoints = written;
        mark.deletedPoints = deleted;
        return mark;
    }
}
