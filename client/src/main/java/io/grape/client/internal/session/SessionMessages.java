package io.grape.client.internal.session;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.RouteQueryEncoder;
import io.grape.codecs.sbe.SessionCancelEncoder;
import io.grape.codecs.sbe.SessionCloseEncoder;
import io.grape.codecs.sbe.SessionConnectEncoder;
import io.grape.codecs.sbe.SessionCredentialsEncoder;
import io.grape.codecs.sbe.SessionKeepAliveEncoder;
import io.grape.codecs.sbe.StatusEncoder;
import org.agrona.ExpandableArrayBuffer;

/**
 * Encodes session control messages into a shared scratch buffer. Each method returns the encoded length. Used only by
 * the polling thread.
 */
final class SessionMessages {
    /** The correlation id reserved for pings and route queries. Application requests never use it. */
    static final long PING_CORRELATION_ID = -2;

    private static final int INITIAL_LENGTH = 512;

    private final long clientId;
    private final boolean unorderedWrites;
    final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(INITIAL_LENGTH);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final SessionConnectEncoder connect = new SessionConnectEncoder();
    private final SessionCredentialsEncoder credentials = new SessionCredentialsEncoder();
    private final SessionKeepAliveEncoder keepAlive = new SessionKeepAliveEncoder();
    private final SessionCloseEncoder close = new SessionCloseEncoder();
    private final SessionCancelEncoder cancel = new SessionCancelEncoder();
    private final StatusEncoder status = new StatusEncoder();
    private final RouteQueryEncoder routes = new RouteQueryEncoder();

    SessionMessages(long clientId, boolean unorderedWrites) {
        this.clientId = clientId;
        this.unorderedWrites = unorderedWrites;
    }

    int connect(long correlationId, Credential credential, boolean isShared) {
        connect.wrapAndApplyHeader(buffer, 0, header)
                .correlationId(correlationId)
                .clientId(clientId)
                .protocolVersion(SessionConnectEncoder.SCHEMA_VERSION)
                .unorderedWrites(unorderedWrites ? BooleanType.TRUE : BooleanType.FALSE)
                .isShared(isShared ? BooleanType.TRUE : BooleanType.FALSE)
                .putCredentials(credential.bytes, 0, credential.bytes.length);
        return connect.limit();
    }

    int credentials(long sessionId, long correlationId, Credential credential) {
        credentials
                .wrapAndApplyHeader(buffer, 0, header)
                .sessionId(sessionId)
                .correlationId(correlationId)
                .putCredentials(credential.bytes, 0, credential.bytes.length);
        return credentials.limit();
    }

    int keepAlive(long sessionId) {
        keepAlive.wrapAndApplyHeader(buffer, 0, header).sessionId(sessionId);
        return keepAlive.limit();
    }

    int ping(long sessionId) {
        status.wrapAndApplyHeader(buffer, 0, header)
                .sessionId(sessionId)
                .correlationId(PING_CORRELATION_ID)
                .groupId(StatusEncoder.groupIdNullValue());
        return status.limit();
    }

    /** Encodes a query for the group leaders, and for the shard table if it is newer than the given epoch. */
    int routes(long sessionId, long knownEpoch) {
        routes.wrapAndApplyHeader(buffer, 0, header)
                .sessionId(sessionId)
                .correlationId(PING_CORRELATION_ID)
                .knownEpoch(knownEpoch)
                .acceptsDelta(BooleanType.TRUE);
        return routes.limit();
    }

    int cancel(long sessionId, long correlationId) {
        cancel.wrapAndApplyHeader(buffer, 0, header).sessionId(sessionId).correlationId(correlationId);
        return cancel.limit();
    }

    int close(long sessionId) {
        close.wrapAndApplyHeader(buffer, 0, header).sessionId(sessionId);
        return close.limit();
    }
}
