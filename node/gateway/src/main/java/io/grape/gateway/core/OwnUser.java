package io.grape.gateway.core;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import io.grape.platform.SocketOwners;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** Limits a node without API keys to the operating-system user that runs it, and root. Thread-safe. */
public final class OwnUser {
    private OwnUser() {}

    /** Returns whether the limit applies. */
    public static boolean isRequired(GatewaySettings settings, boolean requiresKeys) {
        return !requiresKeys && !settings.insecure();
    }

    /** Returns whether a connection comes from that user. The answer holds for as long as the connection does. */
    public static boolean opened(@Nullable SocketAddress client, @Nullable SocketAddress server) {
        return client instanceof InetSocketAddress from
                && server instanceof InetSocketAddress to
                && SocketOwners.isTrustedConnection(from, to);
    }

    /** Audits a request of anyone else, and returns its error. */
    public static ApiException deny(Host host, String request) {
        host.onDenied(Principal.UNKNOWN, request, ErrorCode.FORBIDDEN);
        return new ApiException(
                403,
                "Forbidden: without API keys, this node serves only the operating-system user that runs it, and root;"
                        + " run as that user, or start the node with GRAPE_SERVER_API_KEY and send that key");
    }
}
