package io.grape.testbed;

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
    private static final int NORMAL_CLOCK_RATE = 1000;
    private static final int DROP_RATE_OFFSET = 0;
    private static final int DELAY_RATE_OFFSET = 4;
    private static final int MAX_DELAY_OFFSET = 8;
    private static final int DUPLICATE_RATE_OFFSET = 12;
    private static final int DISK_FULL_OFFSET = 16;
    private static final int SYNC_DELAY_OFFSET = 20;
    private static final int CLOCK_RATE_OFFSET = 24;
    private static final int CLOCK_JUMP_OFFSET = 28;
    private static final int DROP_APPENDS_OFFSET = 32;
    private static final int DROP_CURRENT_TERM_OFFSET = 36;
    private static final int BLOCKED_PEERS_OFFSET = 64;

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
            if (offset != CLOCK_JUMP_OFFSET) {
                buffer.putIntVolatile(offset, 0);
            }
        }
    }

    void setBlocked(int peer, boolean blocked) {
        buffer.putIntVolatile(BLOCKED_PEERS_OFFSET + peer * Integer.BYTES, blocked ? 1 : 0);
    }

    boolean isBlocked(int peer) {
        return buffer.getIntVolatile(BLOCKED_PEERS_OFFSET + peer * Integer.BYTES) != 0;
    }

    /** Sets the probabilities of dropping, duplicating and delaying outgoing peer messages. */
    public void setMessageFaults(int dropPerMille, int duplicatePerMille, int delayPerMille, int maxDelayUs) {
        buffer.putIntVolatile(DROP_RATE_OFFSET, dropPerMille);
        buffer.putIntVolatile(DUPLICATE_RATE_OFFSET, duplicatePerMille);
        buffer.putIntVolatile(MAX_DELAY_OFFSET, maxDelayUs);
        buffer.putIntVolatile(DELAY_RATE_OFFSET, delayPerMille);
    }

    int dropPerMille() {
        return buffer.getIntVolatile(DROP_RATE_OFFSET);
    }

    int duplicatePerMille() {
        return buffer.getIntVolatile(DUPLICATE_RATE_OFFSET);
    }

    int delayPerMille() {
        return buffer.getIntVolatile(DELAY_RATE_OFFSET);
    }

    int maxDelayUs() {
        return buffer.getIntVolatile(MAX_DELAY_OFFSET);
    }

    /** Sets whether outgoing AppendEntries messages are dropped. Other messages are unaffected. */
    public void dropAppends(boolean enabled) {
        buffer.putIntVolatile(DROP_APPENDS_OFFSET, enabled ? 1 : 0);
    }

    boolean isDroppingAppends() {
        return buffer.getIntVolatile(DROP_APPENDS_OFFSET) != 0;
    }

    /** Drops outgoing appends that contain an entry from the sender's current term, until healed. */
    public void dropCurrentTermEntries() {
        buffer.putIntVolatile(DROP_CURRENT_TERM_OFFSET, 1);
    }

    boolean isDroppingCurrentTermEntries() {
        return buffer.getIntVolatile(DROP_CURRENT_TERM_OFFSET) != 0;
    }

    /** Sets whether the disk appears full. */
    void diskFull(boolean isFull) {
        buffer.putIntVolatile(DISK_FULL_OFFSET, isFull ? 1 : 0);
    }

    boolean isDiskFull() {
        return buffer.getIntVolatile(DISK_FULL_OFFSET) != 0;
    }

    /** Sets the delay added to each sync. */
    public void syncDelayUs(int delayUs) {
        buffer.putIntVolatile(SYNC_DELAY_OFFSET, delayUs);
    }

    /** Sets the clock rate, from 1 to 1000 (normal speed). */
    public void clockRatePerMille(int rate) {
        buffer.putIntVolatile(CLOCK_RATE_OFFSET, rate);
    }

    int clockRatePerMille() {
        int rate = buffer.getIntVolatile(CLOCK_RATE_OFFSET);
        return rate == 0 ? NORMAL_CLOCK_RATE : rate;
    }

    /** Moves the clock forward. A restarted process ignores earlier jumps. */
    public void advanceClockMs(int deltaMs) {
        buffer.putIntVolatile(CLOCK_JUMP_OFFSET, buffer.getIntVolatile(CLOCK_JUMP_OFFSET) + deltaMs);
    }

    int totalClockJumpMs() {
        return buffer.getIntVolatile(CLOCK_JUMP_OFFSET);
    }

    int syncDelayUs() {
        return buffer.getIntVolatile(SYNC_DELAY_OFFSET);
    }

    @Override
    public void close() {
        mapping.force();
    }
}
