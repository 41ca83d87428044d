package io.grape.server.session;

import io.grape.platform.HotPath;
import io.grape.server.security.Principal;
import io.grape.transport.ClientEgress;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection to this node. Any thread may use the id and the egress; all other state is confined to the
 * ingress thread.
 */
final class Session {
    private final long id;
    private final long clientId;
    private final long connectCorrelationId;
    private final ClientEgress egress;
    private final @Nullable Principal principal;
    private boolean established;
    private long deadlineNs;

    /** @param principal the authenticated client, or null if the session exists only to deliver a rejection */
    Session(
            long id,
            long clientId,
            long connectCorrelationId,
            ClientEgress egress,
            @Nullable Principal principal,
            long deadlineNs) {
        this.id = id;
        this.clientId = clientId;
        this.connectCorrelationId = connectCorrelationId;
        this.egress = egress;
        this.principal = principal;
        this.deadlineNs = deadlineNs;
    }

    long id() {
        return id;
    }

    long clientId() {
        return clientId;
    }

    long connectCorrelationId() {
        return connectCorrelationId;
    }

    ClientEgress egress() {
        return egress;
    }

    @Nullable
    Principal principal() {
        return principal;
    }

    /** Returns whether the session's principal may send the given request type. */
    @HotPath
    boolean allows(int templateId) {
        return principal != null && principal.role().allows(templateId);
    }

    /** Returns whether the {@code OPEN} event has been sent to the client. */
    boolean isEstablished() {
        return established;
    }

    void markEstablished() {
        established = true;
    }

    void deadlineNs(long newDeadlineNs) {
        deadlineNs = newDeadlineNs;
    }

    boolean isExpired(long nowNs) {
        return nowNs - deadlineNs >= 0;
    }
}
