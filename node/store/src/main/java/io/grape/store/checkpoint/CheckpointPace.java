package io.grape.store.checkpoint;

import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * The pauses between the pieces that one checkpoint forces. They leave the disk to the journal, but only while the checkpoint is ahead of it: the
 * next one has to force what is written during this one, so at a fixed pace each would take longer than the last under a load above that pace,
 * and the journal, which cannot be compacted meanwhile, would grow for as long as the load lasts.
 *
 * <p>Thread: the one that writes the checkpoint.
 */
final class CheckpointPace implements IntConsumer {
    /** For each byte, 10 ms after half a MiB. */
    private static final long PAUSE_NS = 20;

    /** Bytes to force for each that the journal takes: the other half of the time is for checksums, and for catching up. */
    private static final int LEAD = 2;

    private final LongSupplier journalPosition;
    private final LongConsumer pause;
    private final long beginPosition;
    private long forcedBytes;

    /**
     * Begins a checkpoint.
     *
     * @param journalPosition bytes that the journal has taken, of all groups
     * @param pause           takes nanoseconds
     */
    CheckpointPace(LongSupplier journalPosition, LongConsumer pause) {
        this.journalPosition = journalPosition;
        this.pause = pause;
        this.beginPosition = journalPosition.getAsLong();
    }

    /** Hears that a piece of so many bytes was forced, and pauses if there is time for it. */
    @Override
    public void accept(int bytes) {
        forcedBytes += bytes;
        if (forcedBytes >= LEAD * (journalPosition.getAsLong() - beginPosition)) {
            pause.accept(PAUSE_NS * bytes);
        }
    }
}
