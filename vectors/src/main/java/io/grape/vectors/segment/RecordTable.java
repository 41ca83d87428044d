package io.grape.vectors.segment;

import io.grape.platform.AddressSpace;
import io.grape.platform.HotPath;
import java.util.Objects;

/**
 * An append-only table of records that consist of 64-bit fields and a trailing check word. Every read verifies the
 * record. The check word is an invertible function of each field and of the record's number, so it detects any damage
 * to one field and any misplaced record. Unlike a CRC it needs no per-thread state.
 *
 * <p>Single writer; readers must hold a pin.
 */
public final class RecordTable {
    private static final long MULTIPLIER = 0xBF58476D1CE4E5B9L;

    private final MappedArray array;
    private final int checkOffset;

    /** Address of the record that is being written. */
    private long nextAddress;

    RecordTable(MappedArray array) {
        this.array = array;
        this.checkOffset = array.width() - Long.BYTES;
    }

    /** Returns the number of records, including unpublished ones. */
    @HotPath
    public int count() {
        return (int) array.countAcquire();
    }

    /** Returns one field of a record. */
    @HotPath
    public long get(int index, int field) {
        return field(verify(index), field);
    }

    /** Verifies a record and returns its address for {@link #field}, or throws with {@code CORRUPT_FILE}. */
    @HotPath
    public long verify(int index) {
        long address = array.address(Objects.checkIndex(index, count()));
        if (AddressSpace.ALL.get(MappedArray.LONG, address + checkOffset) != checkWord(index, address)) {
            throw array.checksumMismatch(index);
        }
        return address;
    }

    /** Returns a field of the verified record at an address. */
    @HotPath
    public static long field(long address, int field) {
        return AddressSpace.ALL.get(MappedArray.LONG, address + (long) field * Long.BYTES);
    }

    /** Loads a record into the cache, and returns a value that the caller must consume. */
    @HotPath
    public long prefetch(int index) {
        return field(array.address(index), 0);
    }

    /** Returns the number of records in which a non-decreasing field is at most {@code value}. */
    @HotPath
    public int countUpTo(int field, long value) {
        int high = count();
        int low = high == 0 || get(high - 1, field) <= value ? high : 0;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (get(middle, field) <= value) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    @HotPath
    MappedArray array() {
        return array;
    }

    /** Starts the next record, whose space must be allocated. */
    @HotPath
    RecordTable begin() {
        nextAddress = array.address(count());
        return this;
    }

    /** Sets a field of the record that was {@linkplain #begin started}. */
    @HotPath
    RecordTable set(int field, long value) {
        AddressSpace.ALL.set(MappedArray.LONG, nextAddress + (long) field * Long.BYTES, value);
        return this;
    }

    /** Completes the next record. */
    @HotPath
    void append() {
        int index = count();
        AddressSpace.ALL.set(MappedArray.LONG, nextAddress + checkOffset, checkWord(index, nextAddress));
        array.countRelease(index + 1L);
    }

    @HotPath
    private long checkWord(int index, long address) {
        long hash = (index + 1L) * MULTIPLIER;
        for (int offset = 0; offset < checkOffset; offset += Long.BYTES) {
            hash = mix(hash, AddressSpace.ALL.get(MappedArray.LONG, address + offset));
        }
        return hash;
    }

    /** Verifies a copy of a record, whose last word is the check word. */
    static boolean isValid(int index, long[] words) {
        long hash = (index + 1L) * MULTIPLIER;
        for (int i = 0; i < words.length - 1; i++) {
            hash = mix(hash, words[i]);
        }
        return hash == words[words.length - 1];
    }

    @HotPath
    private static long mix(long hash, long field) {
        long product = (hash ^ field) * MULTIPLIER;
        return product ^ (product >>> Integer.SIZE);
    }
}
