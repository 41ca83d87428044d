package io.grape.transport;

import io.grape.platform.HotPath;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the frames of a {@link TlsConnection} from any thread, without locks, in pages of one record each.
 *
 * <p>Senders claim space in one half while the polling thread reads the other. Pages are allocated on first use and
 * then reused, because a ring buffer for the longest message would take 2 MiB for every idle client.
 */
final class PlaintextQueue {
    static final int FRAME_HEADER_BYTES = Integer.BYTES + Long.BYTES;

    private final int capacityBytes;
    private final int pageBytes;
    private final Half even;
    private final Half odd;

    /** The number of swaps in the upper 32 bits, and the claimed bytes of the senders' half in the lower. */
    private final AtomicLong claims = new AtomicLong();

    private volatile int unreadBytes;
    private Half reading;
    private int readLimit;
    private int peakBytes;
    private int retainedBytes;

    PlaintextQueue(int capacityBytes, int pageBytes) {
        this.capacityBytes = capacityBytes;
        this.pageBytes = pageBytes;
        this.even = new Half();
        this.odd = new Half();
        this.reading = odd;
    }

    /** Appends a frame, or returns false if the queue is full. Thread-safe. */
    @HotPath
    boolean offer(long clusterId, DirectBuffer header, int headerLength, DirectBuffer body, int offset, int length) {
        // A claim that is never filled would block the queue.
        header.boundsCheck(0, headerLength);
        body.boundsCheck(offset, length);
        int frameLength = FRAME_HEADER_BYTES + headerLength + length;
        long claim;
        do {
            claim = claims.get();
            if (unreadBytes + (int) claim + frameLength > capacityBytes) {
                return false;
            }
        } while (!claims.compareAndSet(claim, claim + frameLength));

        Half half = halfOf(claim);
        int start = (int) claim;
        half.putNumber(start, frameLength - FRAME_HEADER_BYTES, Integer.BYTES);
        half.putNumber(start + Integer.BYTES, clusterId, Long.BYTES);
        half.putBytes(start + FRAME_HEADER_BYTES, header, 0, headerLength);
        half.putBytes(start + FRAME_HEADER_BYTES + headerLength, body, offset, length);
        half.writtenBytes.addAndGet(frameLength);
        return true;
    }

    @HotPath
    private Half halfOf(long claim) {
        return (claim >>> Integer.SIZE) % 2 == 0 ? even : odd;
    }

    /** Returns the number of queued bytes. Thread-safe. */
    @HotPath
    int sizeBytes() {
        return (int) claims.get() + unreadBytes;
    }

    /** Returns the next page, which is valid until the next call, or null if none is ready. Polling thread only. */
    @HotPath
    @Nullable
    ByteBuffer poll() {
        if (unreadBytes == 0 && (int) claims.get() > 0) {
            reading.reset(Math.max(peakBytes, retainedBytes));
            long claim = claims.getAndSet(((claims.get() >>> Integer.SIZE) + 1) << Integer.SIZE);
            reading = halfOf(claim);
            readLimit = (int) claim;
            unreadBytes = readLimit;
            peakBytes = Math.max(peakBytes, readLimit);
        }
        int unread = unreadBytes;
        if (unread == 0 || reading.writtenBytes.get() < readLimit) {
            return null;
        }
        int length = Math.min(pageBytes, unread);
        unreadBytes = unread - length;
        return reading.pageAt(readLimit - unread).clear().limit(length);
    }

    /** Makes later polls release the pages that were not needed since the last call. Polling thread only. */
    void trim() {
        retainedBytes = peakBytes;
        peakBytes = 0;
    }

    @SuppressWarnings("ByteBufferBackingArray") // Each page is a whole array.
    private final class Half {
        final AtomicReferenceArray<@Nullable ByteBuffer> pages =
                new AtomicReferenceArray<>(Math.ceilDiv(capacityBytes, pageBytes));
        final AtomicInteger writtenBytes = new AtomicInteger();

        @HotPath
        void reset(int keptBytes) {
            writtenBytes.set(0);
            for (int i = keptBytes / pageBytes + 1; i < pages.length() && pages.get(i) != null; i++) {
                pages.set(i, null);
            }
        }

        ByteBuffer pageAt(int position) {
            int index = position / pageBytes;
            if (pages.get(index) == null) {
                pages.compareAndSet(index, null, ByteBuffer.allocate(pageBytes));
            }
            return Objects.requireNonNull(pages.get(index));
        }

        @HotPath
        void putNumber(int position, long value, int length) {
            for (int i = 0; i < length; i++) {
                pageAt(position + i).array()[(position + i) % pageBytes] = (byte) (value >>> (Byte.SIZE * i));
            }
        }

        @HotPath
        void putBytes(int position, DirectBuffer source, int offset, int length) {
            for (int copied = 0; copied < length; ) {
                int pageOffset = (position + copied) % pageBytes;
                int part = Math.min(length - copied, pageBytes - pageOffset);
                source.getBytes(offset + copied, pageAt(position + copied).array(), pageOffset, part);
                copied += part;
            }
        }
    }
}
