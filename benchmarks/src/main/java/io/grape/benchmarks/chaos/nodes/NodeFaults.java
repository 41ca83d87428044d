package io.grape.benchmarks.chaos.nodes;

import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Fault controls for one node, shared through a memory-mapped file. The test process writes them and the node process
 * reads them.
 *
 * <pre>
 * NodeFaults, native byte order
 * offset  size  field
 *      0     4  peer messages dropped, per mille
 *      4     4  peer messages delayed, per mille
 *      8     4  maximum message delay, microseconds
 *     12     4  peer messages duplicated, per mille
 *     16     4  1 if the disk is full
 *     20     4  delay added to each sync, microseconds
 *     24     4  clock rate, per mille; 0 means normal speed
 *     28     4  sum of clock jumps, milliseconds; not reset by healing
 *     32     4  1 to drop all appends
 *     36     4  1 to drop appends with entries from the sender's term
 *     64     4  1 to block messages to peer 0; repeated for peers 1, 2, ...
 * </pre>
 */
public final class NodeFaults implements AutoCloseable {
    static final String FILE_NAME = "faults";
    private static final int LENGTH = 4096;
    private static final int FULL_PACE = 1000;
    private static final int LOST = 0;
    private static final int HELD = 4;
    private static final int HOLD_US = 8;
    private static final int DOUBLED = 12;
    private static final int DISK_FULL = 16;
    private static final int FORCE_DELAY_US = 20;
    private static final int CLOCK_PACE = 24;
    private static final int CLOCK_JUMPS = 28;
    private static final int NO_APPENDS = 32;
    private static final int NO_OWN_ENTRIES = 36;
    private static final int CUTS = 64;

    private final MappedByteBuffer mapping;
    private final UnsafeBuffer buffer;

    private NodeFaults(MappedByteBuffer mapping) {
        this.mapping = mapping;
        this.buffer = new UnsafeBuffer(mapping);
    }

    static NodeFaults open(Path nodeDirectory) throws IOException {
        try (FileChannel channel = FileChannel.open(
                nodeDirectory.resolve(FILE_NAME),
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
            MappedByteBuffer mapping = channel.map(MapMode.READ_WRITE, 0, LENGTH);
            mapping.order(ByteOrder.nativeOrder());
            return new NodeFaults(mapping);
        }
    }

    /** Clears all faults except clock jumps, because the clock must remain monotonic. */
    void heal() {
        for (int offset = 0; offset < LENGTH; offset += Integer.BYTES) {
            if (offset != CLOCK_JUMPS) {
                buffer.putIntVolatile(offset, 0);
            }
        }
    }

    void cut(int peer, boolean isCut) {
        buffer.putIntVolatile(CUTS + peer * Integer.BYTES, isCut ? 1 : 0);
    }

    boolean isCut(int peer) {
        return buffer.getIntVolatile(CUTS + peer * Integer.BYTES) != 0;
    }

    /** Sets the probabilities of dropping, duplicating and delaying outgoing peer messages. */
    public void network(int lostPerMille, int doubledPerMille, int heldPerMille, int holdUs) {
        buffer.putIntVolatile(LOST, lostPerMille);
        buffer.putIntVolatile(DOUBLED, doubledPerMille);
        buffer.putIntVolatile(HOLD_US, holdUs);
        buffer.putIntVolatile(HELD, heldPerMille);
    }

    int lostPerMille() {
        return buffer.getIntVolatile(LOST);
    }

    int doubledPerMille() {
        return buffer.getIntVolatile(DOUBLED);
    }

    int heldPerMille() {
        return buffer.getIntVolatile(HELD);
    }

    int holdUs() {
        return buffer.getIntVolatile(HOLD_US);
    }

    /** Sets whether outgoing AppendEntries messages are dropped. Other messages are unaffected. */
    public void noAppends(boolean areLost) {
        buffer.putIntVolatile(NO_APPENDS, areLost ? 1 : 0);
    }

    boolean losesAppends() {
        return buffer.getIntVolatile(NO_APPENDS) != 0;
    }

    /** Drops outgoing appends that contain an entry from the sender's current term, until healed. */
    public void noOwnEntries() {
        buffer.putIntVolatile(NO_OWN_ENTRIES, 1);
    }

    boolean losesOwnEntries() {
        return buffer.getIntVolatile(NO_OWN_ENTRIES) != 0;
    }

    /** Sets whether the disk appears full. */
    void diskFull(boolean isFull) {
        buffer.putIntVolatile(DISK_FULL, isFull ? 1 : 0);
    }

    boolean isDiskFull() {
        return buffer.getIntVolatile(DISK_FULL) != 0;
    }

    /** Sets the delay added to each sync. */
    public void forceDelayUs(int delay) {
        buffer.putIntVolatile(FORCE_DELAY_US, delay);
    }

    /** Sets the clock rate, from 1 to 1000 (normal speed). */
    public void clockPerMille(int pace) {
        buffer.putIntVolatile(CLOCK_PACE, pace);
    }

    int clockPerMille() {
        int pace = buffer.getIntVolatile(CLOCK_PACE);
        return pace == 0 ? FULL_PACE : pace;
    }

    /** Moves the clock forward. A restarted process ignores earlier jumps. */
    public void clockJumpMs(int ahead) {
        buffer.putIntVolatile(CLOCK_JUMPS, buffer.getIntVolatile(CLOCK_JUMPS) + ahead);
    }

    int clockJumpsMs() {
        return buffer.getIntVolatile(CLOCK_JUMPS);
    }

    int forceDelayUs() {
        return buffer.getIntVolatile(FORCE_DELAY_US);
    }

    @Override
    public void close() {
        mapping.force();
    }
}
