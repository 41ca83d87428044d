package io.grape.client.session;

import io.grape.codecs.MemoryBudget;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.SessionEventDecoder;
import io.grape.transport.MessageAssembler;
import io.grape.transport.SendOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Compatibility with a node of release 0.2.0, which authenticates only sessions: each request is sent on a session that
 * was opened with its own key.
 *
 * <p>All these sessions use the one existing connection. At most {@link #MAX_SESSIONS} are open, and further keys take
 * turns in order of arrival. Used only by the polling thread.
 */
final class LegacyKeySessions {
    /** As many as the gateway of 0.2.0 opened, so that a node's session limit still suffices. */
    static final int MAX_SESSIONS = 32;

    /** Time after which a session is given up if no request needs it, or the node does not answer on it. */
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    private final NodeLink link;
    private final SessionMessages messages;

    /** In order of arrival. Those beyond the maximum are waiting. */
    private final List<KeySession> sessions = new ArrayList<>();

    private static final class KeySession {
        final Credential credential;
        /** The node interleaves the fragments of different sessions. */
        final MessageAssembler assembler =
                new MessageAssembler(MessageLimits.MAX_REPLY_BYTES, new MemoryBudget(MessageLimits.MAX_REPLY_BYTES));

        long id = NodeSession.NULL_SESSION_ID;
        long connectCorrelationId;
        int connectAttempts;
        long nextSendNs;
        long lastWantedNs;
        long lastReceivedNs;
        /** Whether a duty cycle has passed since it opened, in which the waiting requests were sent. */
        boolean hasHadTurn;
        /** Whether it takes no further requests, because another key is waiting. */
        boolean isDraining;

        KeySession(Credential credential) {
            this.credential = credential;
        }

        boolean isOpen() {
            return id != NodeSession.NULL_SESSION_ID;
        }
    }

    LegacyKeySessions(NodeLink link, SessionMessages messages) {
        this.link = link;
        this.messages = messages;
    }

    /**
     * Returns the session on which to send a request, or {@link NodeSession#NULL_SESSION_ID} if it must wait for one.
     *
     * @param previousId the session of the request's previous attempt
     */
    long sessionId(Credential credential, long previousId, long nowNs) {
        KeySession session = findOrAdd(credential);
        session.lastWantedNs = nowNs;
        return session.isDraining && session.id != previousId ? NodeSession.NULL_SESSION_ID : session.id;
    }

    private KeySession findOrAdd(Credential credential) {
        for (int i = 0; i < sessions.size(); i++) {
            if (sessions.get(i).credential.equals(credential)) {
                return sessions.get(i);
            }
        }
        sessions.add(new KeySession(credential));
        return sessions.getLast();
    }

    /**
     * Closes, opens and pings sessions.
     *
     * @param isInUse whether the latest attempt of an unfinished request was sent on a session
     */
    void doWork(long nowNs, CorrelationIds correlationIds, LongPredicate isInUse) {
        int waitingKeys = waitingKeys();
        for (int i = 0; i < sessions.size(); ) {
            KeySession session = sessions.get(i);
            boolean isLost = session.connectAttempts > 0 && nowNs - session.lastReceivedNs > TIMEOUT_NS;
            boolean mayClose = (waitingKeys > 0 && session.hasHadTurn) || nowNs - session.lastWantedNs > TIMEOUT_NS;
            if ((isLost || (mayClose && !isInUse.test(session.id))) && tryClose(session)) {
                sessions.remove(i);
                waitingKeys--;
            } else {
                i++;
            }
        }
        for (int i = 0; i < Math.min(MAX_SESSIONS, sessions.size()); i++) {
            KeySession session = sessions.get(i);
            session.isDraining = waitingKeys > 0 && session.hasHadTurn;
            session.hasHadTurn = session.isOpen();
            if (session.connectAttempts == 0) {
                session.connectCorrelationId = correlationIds.next(0);
                session.lastReceivedNs = nowNs;
                session.nextSendNs = nowNs;
            }
            if (nowNs - session.nextSendNs >= 0) {
                connectOrPing(session, nowNs);
            }
        }
    }

    /** Includes keys whose connect request is unanswered, because a node at its session limit stays silent. */
    private int waitingKeys() {
        int count = 0;
        for (int i = 0; i < sessions.size(); i++) {
            KeySession session = sessions.get(i);
            if (i >= MAX_SESSIONS || (!session.isOpen() && session.connectAttempts > 1)) {
                count++;
            }
        }
        return count;
    }

    private void connectOrPing(KeySession session, long nowNs) {
        if (session.isOpen()) {
            offer(messages.ping(session.id));
            session.nextSendNs = nowNs + NodeSession.PING_INTERVAL_NS;
        } else if (offer(messages.connect(session.connectCorrelationId, session.credential, false))) {
            session.connectAttempts++;
            session.nextSendNs = nowNs + NodeSession.CONNECT_RESEND_NS;
        }
    }

    /** Handles an event if it concerns one of these sessions, and returns the key if the node has rejected it. */
    @Nullable
    Credential onEvent(SessionEventDecoder event) {
        for (int i = 0; i < sessions.size(); i++) {
            KeySession session = sessions.get(i);
            boolean isAddressed = session.isOpen()
                    ? session.id == event.sessionId()
                    : session.connectAttempts > 0 && session.connectCorrelationId == event.correlationId();
            if (isAddressed) {
                switch (event.status()) {
                    case OPEN -> session.id = event.sessionId();
                    case CLOSED -> sessions.remove(i);
                    case REJECTED -> {
                        return sessions.remove(i).credential;
                    }
                    default -> {}
                }
                break;
            }
        }
        return null;
    }

    /** Records that a message arrived, and returns its session's assembler, or null if it is not for these sessions. */
    @Nullable
    MessageAssembler onReceived(long sessionId, long nowNs) {
        for (int i = 0; i < sessions.size(); i++) {
            KeySession session = sessions.get(i);
            if (session.id == sessionId) {
                session.lastReceivedNs = nowNs;
                return session.assembler;
            }
        }
        return null;
    }

    /** Closes all sessions. The node expires those whose message is lost. */
    void closeAll() {
        sessions.forEach(this::tryClose);
        sessions.clear();
    }

    private boolean tryClose(KeySession session) {
        return !session.isOpen() || offer(messages.close(session.id));
    }

    private boolean offer(int length) {
        return link.offer(messages.buffer, 0, length) == SendOutcome.SENT;
    }
}
