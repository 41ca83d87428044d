package io.grape.client.internal.session;

import io.grape.transport.MessageHandler;
import io.grape.transport.TransportConfig;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One WebSocket to a relay. The listener's methods run on the JDK's threads, and all others on the polling thread.
 *
 * <p>TCP and proxies can buffer many seconds of data, behind which requests and the session's pings would time out. Each
 * WebSocket ping therefore carries the number of bytes sent, and its pong opens a send window. Pongs also show that
 * the connection is alive.
 */
final class RelaySocket implements WebSocket.Listener {
    private static final int WINDOW_BYTES = 512 << 10;
    private static final int BYTES_PER_PING = 64 << 10;
    private static final long PING_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_SILENCE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long CLOSE_TIMEOUT_MS = 500;
    private static final int MAX_UNREAD_FRAMES = 32;

    private final NanoClock clock;
    private final Runnable wakePoller;
    private final Queue<byte[]> received = new ConcurrentLinkedQueue<>();
    private final ByteArrayOutputStream partial = new ByteArrayOutputStream();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    /** The last of a chain of operations, because a WebSocket permits only one at a time. */
    private CompletableFuture<WebSocket> sending = new CompletableFuture<>();

    private long sentBytes;
    private long pingedBytes;
    private long lastPingNs;
    private volatile long acknowledgedBytes;
    private volatile long lastReceivedNs;
    private volatile @Nullable WebSocket socket;
    private volatile @Nullable Throwable refusal;

    RelaySocket(NanoClock clock, Runnable wakePoller) {
        this.clock = clock;
        this.wakePoller = wakePoller;
        this.lastPingNs = clock.nanoTime();
    }

    /** Starts the handshake. */
    void connect(WebSocket.Builder builder, URI address) {
        sending = builder.buildAsync(address, this).whenComplete((opened, failure) -> {
            if (failure != null) {
                refusal = failure;
                end();
            }
        });
    }

    boolean wasOpened() {
        return socket != null;
    }

    boolean hasEnded() {
        return ended.isDone();
    }

    /** Returns why the handshake failed, or null. */
    @Nullable
    Throwable refusal() {
        return refusal;
    }

    /** Returns how many bytes the window has space for. Negative if it has been exceeded. */
    long windowBytes() {
        return WINDOW_BYTES - (sentBytes - acknowledgedBytes);
    }

    /** Sends a frame, which must not be modified afterwards. */
    void send(byte[] frame) {
        sentBytes += frame.length;
        enqueue(open -> open.sendBinary(ByteBuffer.wrap(frame), true));
        if (sentBytes - pingedBytes >= BYTES_PER_PING) {
            ping();
        }
    }

    private void ping() {
        pingedBytes = sentBytes;
        lastPingNs = clock.nanoTime();
        ByteBuffer position = ByteBuffer.allocate(Long.BYTES).putLong(0, sentBytes);
        enqueue(open -> open.sendPing(position));
    }

    private void enqueue(Function<WebSocket, CompletableFuture<WebSocket>> operation) {
        sending = sending.thenCompose(operation);
    }

    /** Delivers the received frames, checks that the connection is alive, and returns the work count. */
    int poll(MessageHandler handler, int limit) {
        WebSocket open = socket;
        if (open == null) {
            return 0;
        }
        int count = 0;
        for (; count < limit && !received.isEmpty(); count++) {
            byte[] frame = received.remove();
            open.request(1);
            handler.onMessage(new UnsafeBuffer(frame), 0, frame.length, 0);
        }
        long nowNs = clock.nanoTime();
        if (sending.isCompletedExceptionally() || (count == 0 && nowNs - lastReceivedNs > MAX_SILENCE_NS)) {
            end();
        } else if (nowNs - lastPingNs >= PING_INTERVAL_NS) {
            ping();
        }
        return count;
    }

    /** Closes the socket, and returns when that has happened. A reset instead would end {@code kubectl port-forward}. */
    CompletableFuture<Boolean> close() {
        WebSocket open = socket;
        if (open == null) {
            enqueue(late -> late.sendClose(WebSocket.NORMAL_CLOSURE, ""));
            end();
            return ended;
        }
        enqueue(same -> same.sendClose(WebSocket.NORMAL_CLOSURE, ""));
        // Reads on, up to the relay's reply.
        open.request(MAX_UNREAD_FRAMES);
        return ended.completeOnTimeout(true, CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .whenComplete((done, failure) -> open.abort());
    }

    private void end() {
        ended.complete(true);
        wakePoller.run();
    }

    @Override
    public void onOpen(WebSocket open) {
        lastReceivedNs = clock.nanoTime();
        socket = open;
        open.request(MAX_UNREAD_FRAMES);
        wakePoller.run();
    }

    @Override
    public @Nullable CompletionStage<?> onBinary(WebSocket open, ByteBuffer data, boolean isLast) {
        lastReceivedNs = clock.nanoTime();
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        partial.writeBytes(bytes);
        if (partial.size() > TransportConfig.DEFAULT_MAX_MESSAGE_LENGTH) {
            end();
        } else if (isLast) {
            received.add(partial.toByteArray());
            partial.reset();
            wakePoller.run();
        } else {
            open.request(1);
        }
        return null;
    }

    @Override
    public @Nullable CompletionStage<?> onPong(WebSocket open, ByteBuffer position) {
        lastReceivedNs = clock.nanoTime();
        if (position.remaining() == Long.BYTES) {
            acknowledgedBytes = position.getLong();
        }
        open.request(1);
        wakePoller.run();
        return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket open, int status, String reason) {
        end();
        return null;
    }

    @Override
    public void onError(WebSocket open, Throwable failure) {
        end();
    }
}
