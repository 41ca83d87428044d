package io.grape.server.session;

import io.grape.platform.HotPath;
import io.grape.server.metrics.RequestMetrics;
import io.grape.server.security.AuditLog;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** A copy-on-write map of the open sessions. The ingress thread updates it; any thread may read it. */
public final class SessionRegistry {
    private final RequestMetrics requestMetrics;
    private final AuditLog auditLog;
    private volatile Long2ObjectHashMap<Session> sessions = new Long2ObjectHashMap<>();

    /** Creates a registry whose sessions report to the given metrics and audit log. */
    public SessionRegistry(RequestMetrics requestMetrics, AuditLog auditLog) {
        this.auditLog = auditLog;
        this.requestMetrics = requestMetrics;
    }

    /** Returns the request metrics. */
    public RequestMetrics requestMetrics() {
        return requestMetrics;
    }

    /** Returns the open session, or the caller on a shared session, with the given id, or null. */
    @HotPath
    @Nullable
    Session find(long sessionId) {
        Session session = sessions.get(sessionId);
        if (session != null) {
            return session;
        }
        Session shared = sessions.get(Callers.sessionIdOf(sessionId));
        Callers callers = shared == null ? null : shared.callers;
        return callers == null ? null : callers.find(sessionId);
    }

    AuditLog auditLog() {
        return auditLog;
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
        next.put(session.id, session);
        sessions = next;
    }

    void remove(Session session) {
        Long2ObjectHashMap<Session> next = new Long2ObjectHashMap<>(sessions);
        next.remove(session.id);
        sessions = next;
    }
}
