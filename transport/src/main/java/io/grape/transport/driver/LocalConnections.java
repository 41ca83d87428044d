package io.grape.transport.driver;

import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.driver.status.ReceiverHwm;
import io.grape.platform.HotPath;
import org.agrona.collections.ArrayUtil;
import org.agrona.concurrent.status.CountersReader;
import org.jspecify.annotations.Nullable;

/**
 * The connections of an embedded driver's <i>local clients</i>, which run in the driver's process. Aeron does not notify
 * the reader of a stream, so the writer of shared memory wakes it:
 *
 * <table>
 *   <caption>Wakeups</caption>
 *   <tr><th>Message</th><th>Waking thread</th><th>Woken thread</th></tr>
 *   <tr><td>IPC request</td><td>Client</td><td>The node's polling thread</td></tr>
 *   <tr><td>IPC reply</td><td>Sender of the reply</td><td>Client</td></tr>
 *   <tr><td>UDP request</td><td>Client</td><td>Driver</td></tr>
 *   <tr><td>UDP reply</td><td>Driver</td><td>Client</td></tr>
 * </table>
 *
 * <p>Thread-safe. Only adding and removing a connection take a lock.
 */
public final class LocalConnections {
    /** The driver raises a sender's limit in steps of at least this fraction of a term. */
    private static final int WINDOW_STEPS_PER_TERM = 16;

    private final DriverHandle host;
    private final CountersReader counters;

    @SuppressWarnings("VolatileArrayField") // copy-on-write
    private volatile Entry[] entries = {};

    /** @param counters the driver's own mapping, which is valid for as long as its threads run */
    LocalConnections(DriverHandle host, CountersReader counters) {
        this.host = host;
        this.counters = counters;
    }

    synchronized Entry add(DriverHandle client, Publication requests, Image replies) {
        Entry entry = new Entry(client, requests, replies);
        entries = ArrayUtil.add(entries, entry);
        return entry;
    }

    private synchronized void remove(Entry entry) {
        entries = ArrayUtil.remove(entries, entry);
    }

    /** Returns the client that publishes an IPC image, or null if it runs in another process. */
    public @Nullable DriverHandle clientOf(Image requests) {
        for (Entry entry : entries) {
            if (entry.requests.originalRegistrationId() == requests.correlationId()) {
                return entry.client;
            }
        }
        return null;
    }

    /** Wakes the clients that have unread UDP replies. Called by the thread that receives the driver's datagrams. */
    @HotPath
    void wakeReceivers() {
        for (Entry entry : entries) {
            if (!entry.isIpc()
                    && counters.getCounterValue(entry.receivedCounterId)
                            > counters.getCounterValue(entry.replies.subscriberPositionId())) {
                entry.client.wakePoller();
            }
        }
    }

    /** One connection. Its public methods are confined to the client's polling thread. */
    public final class Entry implements AutoCloseable {
        private final DriverHandle client;
        private final Publication requests;
        private final Image replies;
        private final int receivedCounterId;
        private long signalledRequestPosition;
        private long signalledReplyPosition;

        private Entry(DriverHandle client, Publication requests, Image replies) {
            this.client = client;
            this.requests = requests;
            this.replies = replies;
            this.receivedCounterId = client.aeron()
                    .countersReader()
                    .findByTypeIdAndRegistrationId(ReceiverHwm.RECEIVER_HWM_TYPE_ID, replies.correlationId());
        }

        /** An IPC stream does not pass through the driver's receiver. */
        @HotPath
        private boolean isIpc() {
            return receivedCounterId == CountersReader.NULL_COUNTER_ID;
        }

        /** Wakes the reader of any new requests, and the driver if it can open the window for more replies. */
        @HotPath
        public void signal() {
            long requestPosition = requests.position();
            if (requestPosition != signalledRequestPosition) {
                signalledRequestPosition = requestPosition;
                if (isIpc()) {
                    host.wakePoller();
                } else {
                    host.idle().wake();
                }
            }
            long replyPosition = replies.position();
            if (replyPosition - signalledReplyPosition >= replies.termBufferLength() / WINDOW_STEPS_PER_TERM) {
                signalledReplyPosition = replyPosition;
                host.idle().wake();
            }
        }

        @Override
        public void close() {
            signal();
            remove(this);
        }
    }
}
