package io.grape.client.session;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;
import org.agrona.concurrent.NanoClock;

/** The polling thread's work: replies in, submissions taken over, sessions advanced, requests out, deadlines looked at. */
final class ClientAgent implements Agent {
    /** The replies to all that may be in flight. With fewer in a turn the writes that follow them leave as few, and every node forces for those. */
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
                requests.failAll(ErrorCode.IO_FAILURE, "The media driver is lost; open a new client.");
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
        // A callback that throws must keep nobody else from hearing the end, nor the driver from being closed.
        try {
            drainAsClosed();
        } finally {
            try {
                requests.failAll(
                        ErrorCode.CLIENT_CLOSED,
                        "The client was closed while the request was in flight; its outcome is unknown.");
            } finally {
                sessions.close();
                network.close();
            }
        }
    }

    /** Fails what was submitted and not taken over; also called by a caller who finds the client closed. */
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
            // Others may still wait for a place, and hear of the close when they have it.
            requests.release(slot);
        }
        EvenIfOneThrows.forEach(
                refused.size(),
                i -> refused.get(i).onError(ErrorCode.CLIENT_CLOSED, "The client is closed; nothing was sent."));
    }

    @Override
    public String roleName() {
        return "grape-client";
    }
}
