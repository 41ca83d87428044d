package io.grape.server.session;

import io.grape.platform.HotPath;
import io.grape.server.metrics.RequestMetrics;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** A copy-on-write map of the open sessions. The ingress thread updates it; any thread may read it. */
public final class SessionRegistry {
    private final RequestMetrics requestMetrics;
    private volatile Long2ObjectHashMap<Session> sessions = new Long2ObjectHashMap<>();

    /** Creates a registry that does not measure request latency. */
    public SessionRegistry() {
        this(RequestMetrics.untimed());
    }

    /** @param requestMetrics records requests and responses */
    public SessionRegistry(RequestMetrics requestMetrics) {
        this.requestMetrics = requestMetrics;
    }

    /** Returns the request metrics. */
    public RequestMetrics requestMetrics() {
        return requestMetrics;
    }

    /** Returns the open session with the given id, or null. */
    @HotPath
    @Nullable
    Session find(long sessionId) {
        return sessions.get(sessionId);
    }

    /** Returns whether a session is open. */
    @HotPath
    public boolean isOpen(long sessionId) {
        return find(sessionId) != null;
    }

    /** Returns the number of open sessions. */
    public int size() {
        return sessions.size();
    }

    void add(Session session) {
        Long2ObjectHashMap<Session> next = new Long2ObjectHashMap<>(sessions);
        next.put(session.id(), session);
        sessions = next;
    }

    void remove(Session session) {
        Long2ObjectHashMap<Session> next = new Long2ObjectHashMap<>(sessions);
        next.remove(session.id());
        sessions = next;
    }
}
