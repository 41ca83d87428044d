package io.grape.client.session;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;
import org.agrona.concurrent.NanoClock;

/**
 * The polling thread's duty cycle: polls replies, accepts submissions, maintains sessions, sends requests and checks
 * deadlines.
 */
final class ClientAgent implements Agent {
    /**
     * Large enough to drain the replies to a full write window in one cycle. A lower limit would send the subsequent
     * writes in smaller bursts, causing more fsyncs on every node.
     */
    private static final int FRAGMENT_LIMIT = WriteWindow.LENGTH;

    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long QUIET_AFTER_NS = TimeUnit.SECONDS.toNanos(1);

    private final ClientNetwork network;
    private final NanoClock clock;
    private final ManyToOneConcurrentArrayQueue<RequestSlot> submissions;
    private final LaterWork later;
    private final RequestPool pool;
    private final Sessions sessions;
    private final Requests requests;
    private final ReplyAdapter replies;
    private final ClientView view;
    private long nextTickNs;
    private long busyNs;
    private volatile boolean isQuiet;

    ClientAgent(
            ClientNetwork network,
            NanoClock clock,
            ManyToOneConcurrentArrayQueue<RequestSlot> submissions,
            LaterWork later,
            RequestPool pool,
            Sessions sessions,
            Requests requests,
            ReplyAdapter replies,
            ClientView view) {
        this.network = network;
        this.clock = clock;
        this.submissions = submissions;
        this.later = later;
        this.pool = pool;
        this.sessions = sessions;
        this.requests = requests;
        this.replies = replies;
        this.view = view;
        this.nextTickNs = clock.nanoTime();
        this.busyNs = nextTickNs;
    }

    @Override
    @HotPath
    public int doWork() {
        long nowNs = clock.nanoTime();
        replies.nowNs(nowNs);
        int work = network.poll(replies, FRAGMENT_LIMIT);
        for (RequestSlot slot = submissions.poll(); slot != null; slot = submissions.poll()) {
            requests.start(slot, nowNs);
            work++;
        }
        work += later.doWork(nowNs);
        work += sessions.doWork(nowNs);
        work += requests.sendReady(nowNs);
        if (nowNs - nextTickNs >= 0) {
            nextTickNs = nowNs + TICK_NS;
            requests.tick(nowNs);
            if (network.isFailed()) {
                requests.failAll(ErrorCode.IO_FAILURE, "the connection to the media driver was lost; create a new client");
            }
        }
        lookForQuiet(nowNs);
        return work;
    }

    @HotPath
    private void lookForQuiet(long nowNs) {
        if (pool.inUse() > 0 || !later.isEmpty()) {
            busyNs = nowNs;
        }
        boolean isQuietNow = nowNs - busyNs >= QUIET_AFTER_NS;
        if (isQuietNow != isQuiet) {
            isQuiet = isQuietNow;
        }
    }

    /** See {@link ClientCore#isQuiet}. */
    boolean isQuiet() {
        return isQuiet;
    }

    @Override
    public void onClose() {
        view.isTerminated(true);
        // A callback that throws must not prevent other requests from failing or the driver from closing.
        try {
            drainAsClosed();
        } finally {
            try {
                requests.failAll(
                        ErrorCode.CLIENT_CLOSED,
                        "the client was closed while the request was in flight; its outcome is unknown");
            } finally {
                sessions.close();
                network.close();
            }
        }
    }

    /**
     * Fails all queued retries and submissions. Also called by application threads whose submission races with close.
     */
    synchronized void drainAsClosed() {
        try {
            later.runAll();
        } finally {
            refuseSubmitted();
        }
    }

    private void refuseSubmitted() {
        List<ReplyHandler> refused = new ArrayList<>();
        for (RequestSlot slot = submissions.poll(); slot != null; slot = submissions.poll()) {
            refused.add(slot.requireHandler());
            // Release the slot so that callers blocked on the pool wake up and detect the close.
            requests.release(slot);
        }
        EvenIfOneThrows.forEach(
                refused.size(),
                i -> refused.get(i).onError(ErrorCode.CLIENT_CLOSED, "the client is closed; nothing was sent"));
    }

    @Override
    public String roleName() {
        return "grape-client";
    }
}
