package io.grape.transport;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Limits the number of clients to what the media driver's directory can hold in term buffers.
 *
 * <p>Term buffers are sparse files, because pre-touching their pages would stall all other streams. Writing to a
 * mapped page that the operating system cannot allocate crashes the process, so the current free space must cover the
 * full buffers of every client.
 *
 * <p>May be called from any thread.
 */
final class ClientRoom {
    private final LongSupplier freeBytes;
    private final long bytesOfOne;
    private final AtomicInteger clients = new AtomicInteger();

    /**
     * @param freeBytes supplies the free space in the driver's directory
     * @param bytesOfOne maximum size of one client's term buffers
     */
    ClientRoom(LongSupplier freeBytes, long bytesOfOne) {
        this.freeBytes = freeBytes;
        this.bytesOfOne = bytesOfOne;
    }

    /**
     * Reserves memory for a new client.
     *
     * @throws GrapeException with {@code MEMORY_LIMIT} if there is not enough free space
     */
    void take() {
        long needed = (clients.get() + 1) * bytesOfOne;
        long free = freeBytes.getAsLong();
        if (free < needed) {
            throw new GrapeException(
                    ErrorCode.MEMORY_LIMIT,
                    "cannot accept client: the media driver directory has " + (free >> 20) + " MiB free, but " + clients.get() + " existing clients plus this one need up to " + (needed >> 20) + " MiB. Enlarge /dev/shm (docker run --shm-size) or close other clients.");
        }
        clients.incrementAndGet();
    }

    /** Releases one client's reservation. */
    void giveBack() {
        clients.decrementAndGet();
    }
}
