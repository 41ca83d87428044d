package io.grape.platform;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * One value for each constant of an enum, starting at 0. Thread-safe, except where stated.
 *
 * @param <C> declares the counters; see {@link CounterDescriptor} for those that are exported as metrics
 */
@SuppressWarnings("EnumOrdinal") // indexes a private array
public final class Counters<C extends Enum<C>> {
    private final AtomicLongArray values;

    public Counters(Class<C> type) {
        values = new AtomicLongArray(type.getEnumConstants().length);
    }

    @HotPath
    public long get(C counter) {
        return values.get(counter.ordinal());
    }

    /** Sets a value. Writes no memory if it is unchanged, so a duty cycle may call this every time. */
    @HotPath
    public void set(C counter, long value) {
        if (get(counter) != value) {
            values.set(counter.ordinal(), value);
        }
    }

    @HotPath
    public void add(C counter, long amount) {
        values.addAndGet(counter.ordinal(), amount);
    }

    @HotPath
    public void increment(C counter) {
        add(counter, 1);
    }

    /** Like {@link #increment}, without a fence. Only one thread may write the counter. */
    @HotPath
    public void incrementRelease(C counter) {
        addRelease(counter, 1);
    }

    /** Like {@link #add}, without a fence. Only one thread may write the counter. */
    @HotPath
    public void addRelease(C counter, long amount) {
        values.setRelease(counter.ordinal(), values.getPlain(counter.ordinal()) + amount);
    }
}
