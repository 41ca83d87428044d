package io.grape.durability.checkpoint;

import io.grape.store.capacity.ClientPressure;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Pauses between a checkpoint's syncs to leave disk bandwidth for the journal, but only while the checkpoint outpaces
 * the journal. {@link ClientPressure} lengthens the pauses.
 *
 * <p>A fixed rate would be unstable. Each checkpoint must sync what was written during the previous one, so under a
 * higher write rate checkpoints would take ever longer and the journal would grow without bound.
 *
 * <p>Confined to the thread that writes the checkpoint.
 */
final class CheckpointThrottle implements IntConsumer {
    /** Equivalent to about 10 ms per 512 KiB. */
    private static final long PAUSE_PER_BYTE_NS = 20;

    /** Bytes to sync per byte written to the journal. The surplus leaves time for checksumming and catching up. */
    private static final int MIN_SYNC_RATIO = 2;

    private final LongSupplier journalPosition;
    private final ClientPressure pressure;
    private final LongConsumer pause;
    private final long startPosition;
    private long syncedBytes;

    /**
     * Creates the throttle for one checkpoint.
     *
     * @param journalPosition total bytes written to the journal by all groups
     * @param pause sleeps for the given number of nanoseconds
     */
    CheckpointThrottle(LongSupplier journalPosition, ClientPressure pressure, LongConsumer pause) {
        this.journalPosition = journalPosition;
        this.pressure = pressure;
        this.pause = pause;
        this.startPosition = journalPosition.getAsLong();
    }

    /** Records synced bytes, and pauses if the checkpoint is far enough ahead of the journal. */
    @Override
    public void accept(int bytes) {
        syncedBytes += bytes;
        if (syncedBytes >= MIN_SYNC_RATIO * (journalPosition.getAsLong() - startPosition)) {
            pause.accept((long) (pressure.maintenanceSlowdown() * PAUSE_PER_BYTE_NS * bytes));
        }
    }
}
