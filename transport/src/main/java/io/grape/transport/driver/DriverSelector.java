package io.grape.transport.driver;

import io.grape.common.FaultException;
import io.grape.platform.HotPath;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * Blocks the thread that runs the media driver until a driver socket is readable, another thread wakes it, or a
 * timeout expires. The driver still performs the reads in its duty cycle.
 *
 * <p>A datagram or wakeup that arrives before the wait makes it return immediately. One thread waits; any thread may
 * register sockets or wake it. Close the selector only after that thread has stopped and the driver is closed.
 */
final class DriverSelector implements AutoCloseable {
    private final Selector selector;
    private final WakeupPipe wakeupPipe;
    private final Consumer<SelectionKey> onReady = this::onReady;

    private DriverSelector(Selector selector, WakeupPipe wakeupPipe) {
        this.selector = selector;
        this.wakeupPipe = wakeupPipe;
    }

    /**
     * Opens a selector with no sockets registered.
     *
     * @throws FaultException with severity {@code FAIL_NODE} if the selector or its pipes cannot be opened
     */
    static DriverSelector open() {
        Selector selector = null;
        try {
            selector = Selector.open();
            return new DriverSelector(selector, new WakeupPipe(selector));
        } catch (IOException e) {
            CloseHelper.quietClose(selector);
            throw fault("open failed", e);
        }
    }

    /** Makes a readable socket end the wait. */
    void register(DatagramChannel channel) {
        try {
            channel.register(selector, SelectionKey.OP_READ);
        } catch (ClosedChannelException e) {
            throw fault("socket closed during registration", e);
        }
        selector.wakeup();
    }

    /**
     * Blocks until a socket is readable, {@link #wake} is called or the timeout expires.
     *
     * @param timeoutNs timeout, rounded down to milliseconds with a minimum of 1 ms
     */
    @HotPath
    void await(long timeoutNs) {
        try {
            selector.select(onReady, Math.max(1, TimeUnit.NANOSECONDS.toMillis(timeoutNs)));
        } catch (IOException e) {
            throw fault("select failed", e);
        }
    }

    @HotPath
    private void onReady(SelectionKey key) {
        if (key.channel() instanceof Pipe.SourceChannel source) {
            try {
                wakeupPipe.drain(source);
            } catch (IOException e) {
                throw fault("cannot drain the wakeup pipe", e);
            }
        }
    }

    /** Ends the current wait, or the next one if none is in progress. */
    @HotPath
    void wake() {
        try {
            wakeupPipe.wakeup();
        } catch (IOException e) {
            throw fault("wakeup failed", e);
        }
    }

    private static FaultException fault(String message, IOException cause) {
        return FaultException.io("media driver selector: " + message + ": " + cause.getMessage(), cause);
    }

    @Override
    public void close() {
        try (wakeupPipe) {
            selector.close();
        } catch (IOException e) {
            throw fault("close failed", e);
        }
    }
}
