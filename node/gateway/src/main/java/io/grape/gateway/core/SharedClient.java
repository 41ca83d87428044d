package io.grape.gateway.core;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.codecs.GatewayClientId;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.NonBlocking;
import io.grape.common.security.Principal;
import io.grape.shards.health.ShardView;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/**
 * The gateway's one client, which connects on first use. Each API key has a view of it that sends the key with every
 * request, and has its own cache of collections. Thread-safe.
 */
final class SharedClient implements AutoCloseable {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);

    /** Lets one key use 256 slots. */
    private static final int MAX_IN_FLIGHT = 320;

    /** Bounds the memory that the views of removed keys and used tokens retain. */
    private static final int MAX_VIEWS = 16_384;

    /** Long tokens have large scopes, so fewer of their views are kept. */
    private static final int MAX_KEY_CHARS = 2 << 20;

    /** Includes the principal, so that a key does not keep its cached collections when its scope changes. */
    private record Caller(Principal principal, String key) {}

    private final Host host;
    private final BiFunction<Principal, GrapeClient, Operations> newView;
    private final Map<Caller, Operations> views = new ConcurrentHashMap<>();
    private @Nullable GrapeClient client;
    private boolean isClosed;
    private int keyChars;

    SharedClient(Host host, BiFunction<Principal, GrapeClient, Operations> newView) {
        this.newView = newView;
        this.host = host;
    }

    /** Returns the view of an authenticated key. */
    @SuppressWarnings("ReferenceEquality") // An admin key named "anonymous" has an equal principal.
    Operations view(Principal principal, String key) {
        Caller caller = new Caller(principal, principal == Principal.ANONYMOUS ? "" : key);
        Operations view = views.get(caller);
        if (view != null && !view.client().isClosed()) {
            return view;
        }
        if (NonBlocking.isCurrent()) {
            throw ApiException.unavailable("the gateway must first connect to its node");
        }
        return addView(caller);
    }

    private synchronized Operations addView(Caller caller) {
        byte[] key = caller.key().getBytes(StandardCharsets.US_ASCII);
        if (client == null || client.isClosed()) {
            CloseHelper.close(client);
            views.clear();
            client = connect(key);
        }
        if (views.size() >= MAX_VIEWS || keyChars >= MAX_KEY_CHARS) {
            views.clear();
            keyChars = 0;
        }
        keyChars += key.length;
        GrapeClient view = key.length == 0 ? client : client.withCredentials(key);
        return views.computeIfAbsent(caller, _ -> newView.apply(caller.principal(), view));
    }

    private @Nullable String missingQuorum(int groupId) {
        ShardView shards = host.shards();
        return shards == null ? null : shards.missingQuorum(groupId);
    }

    private GrapeClient connect(byte[] key) {
        ClientConfig.Builder builder = isClosed ? null : host.clientConfig();
        if (builder == null) {
            throw ApiException.unavailable("the node is starting or stopping; retry, or use another node");
        }
        ClientConfig config = builder.credentials(key)
                .requestTimeout(REQUEST_TIMEOUT)
                .maxInFlight(MAX_IN_FLIGHT)
                .unorderedWrites(true)
                .clientId(GatewayClientId.generate())
                .failWithoutQuorum(this::missingQuorum)
                .build();
        try {
            return key.length == 0 ? GrapeClient.connect(config) : GrapeClient.connectShared(config);
        } catch (GrapeException ex) {
            throw ex.code() == ErrorCode.AUTHENTICATION_FAILED
                    ? ex
                    : ApiException.unavailable("the gateway cannot connect to its node: " + ex.getMessage());
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        CloseHelper.close(client);
    }
}
