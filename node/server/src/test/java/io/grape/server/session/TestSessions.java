package io.grape.server.session;

import io.grape.server.metrics.RequestMetrics;
import io.grape.server.security.AuditLog;

/** Creates the session state of a node that neither times nor audits requests. */
public final class TestSessions {
    private TestSessions() {}

    /** Returns a registry without sessions. */
    public static SessionRegistry registry() {
        return new SessionRegistry(new RequestMetrics(() -> 0), AuditLog.disabled());
    }

    /** Returns a publisher whose replies reach nobody. */
    public static ReplyPublisher replies(int groupId) {
        return new ReplyPublisher(registry(), groupId, () -> 0);
    }
}
