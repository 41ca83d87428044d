package io.grape.server.session;

import io.grape.codecs.GatewayClientId;
import io.grape.codecs.Role;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.RouteQueryDecoder;
import io.grape.codecs.sbe.StatusDecoder;
import io.grape.common.security.Principal;
import io.grape.platform.HotPath;
import io.grape.server.security.AuditLog;
import io.grape.server.security.Authenticator;
import io.grape.transport.ClientEgress;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection to this node, or one of the {@link Callers} that share a connection. Any thread may use the
 * fields that are set before it is registered; all other state is confined to the ingress thread.
 */
final class Session {
    private static final Principal NO_RIGHTS = new Principal("(shared)", Role.READ, List.of());

    final long id;
    final long clientId;
    final long connectCorrelationId;
    final ClientEgress egress;
    /** The holder of the key that opened the session, or null if the key was invalid. */
    final @Nullable Principal openedBy;

    final SessionAudit audit;
    private final AuditLog auditLog;
    /** The id that the client knows. For a caller, it is that of the shared session. */
    long wireId;
    /** Null unless the session is shared. */
    @Nullable
    Callers callers;

    boolean unorderedWrites;
    /** Whether the {@code OPEN} event has been sent to the client. */
    boolean isEstablished;

    long deadlineNs;
    /** Why the connection attempt was rejected, or {@code OK}. */
    ErrorCode rejection = ErrorCode.OK;

    /** @param principal the authenticated client, or null if the session exists only to deliver a rejection */
    Session(
            long id,
            long clientId,
            long connectCorrelationId,
            ClientEgress egress,
            @Nullable Principal principal,
            AuditLog auditLog,
            long deadlineNs) {
        this.id = id;
        this.wireId = id;
        this.auditLog = auditLog;
        this.clientId = clientId;
        this.connectCorrelationId = connectCorrelationId;
        this.egress = egress;
        this.openedBy = principal;
        this.audit = new SessionAudit(auditLog, Objects.requireNonNullElse(principal, Principal.UNKNOWN));
        this.deadlineNs = deadlineNs;
    }

    /** Returns whether the client is an application, and not a gateway. */
    @HotPath
    boolean isNative() {
        return !GatewayClientId.matches(clientId, unorderedWrites);
    }

    /** Gives up the rights of the key that opened the session, so that each request needs its own. */
    void share(Authenticator authenticator) {
        callers = new Callers(this, authenticator);
    }

    Session newCaller(long callerId, Principal principal) {
        Session caller = new Session(callerId, clientId, connectCorrelationId, egress, principal, auditLog, 0);
        caller.wireId = id;
        caller.unorderedWrites = unorderedWrites;
        return caller;
    }

    /** Returns whether the session has the rights of a token, and must close when that expires. */
    boolean endsWithToken() {
        return callers == null && openedBy != null && openedBy.token() != null;
    }

    /** Returns the rights of the session's requests. */
    @Nullable
    Principal principal() {
        return callers == null ? openedBy : NO_RIGHTS;
    }

    /** Returns whether the session's principal may send the given request type. */
    @HotPath
    boolean allows(int templateId) {
        if (callers != null) {
            // What a client needs to find the nodes. The empty scope limits a status request to a ping.
            return templateId == RouteQueryDecoder.TEMPLATE_ID || templateId == StatusDecoder.TEMPLATE_ID;
        }
        return openedBy != null && openedBy.allows(templateId);
    }

    boolean isExpired(long nowNs) {
        return nowNs - deadlineNs >= 0;
    }
}
