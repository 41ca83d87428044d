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
final class ClientMemoryLimiter {
    private final LongSupplier freeBytes;
    private final long bytesPerClient;
    private final AtomicInteger clientCount = new AtomicInteger();

    /**
     * @param freeBytes supplies the free space in the driver's directory
     * @param bytesPerClient maximum size of one client's term buffers
     */
    ClientMemoryLimiter(LongSupplier freeBytes, long bytesPerClient) {
        this.freeBytes = freeBytes;
        this.bytesPerClient = bytesPerClient;
    }

    /**
     * Reserves memory for a new client.
     *
     * @throws GrapeException with {@code MEMORY_LIMIT} if there is not enough free space
     */
    void acquire() {
        long requiredBytes = (clientCount.get() + 1) * bytesPerClient;
        long availableBytes = freeBytes.getAsLong();
        if (availableBytes < requiredBytes) {
            throw new GrapeException(
                    ErrorCode.MEMORY_LIMIT,
                    "cannot accept client: the media driver directory has " + (availableBytes >> 20) + " MiB free, but "
                            + clientCount.get() + " existing clients plus this one need up to " + (requiredBytes >> 20)
                            + " MiB. Enlarge /dev/shm (docker run --shm-size) or close other clients.");
        }
        clientCount.incrementAndGet();
    }

    /** Releases one client's reservation. */
    void release() {
        clientCount.decrementAndGet();
    }
}
