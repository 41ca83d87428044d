package io.grape.client;

import io.grape.client.internal.session.ClientNetwork;
import io.grape.client.internal.session.RelayUrl;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Sequences;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.stage.LocalLink;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Connection settings for a {@link GrapeClient}. Use {@link #of} for the defaults, or {@link #builder} to override
 * them.
 *
 * <pre>{@code
 * ClientConfig config = ClientConfig.builder()
 *         .endpoints(List.of("db1:9410", "db2:9410", "db3:9410"))
 *         .requestTimeout(Duration.ofSeconds(5))
 *         .build();
 * }</pre>
 *
 * <p>Endpoints such as {@code https://db.example.org/grape} need only that HTTP port of any node, which relays the client's
 * requests to the others. Such a client starts no media driver. URLs cannot be mixed with other endpoints. The JDK
 * opens WebSockets on the common fork-join pool, so tasks that block all of its threads delay a reconnection.
 *
 * <p>Non-linearizable reads prefer the first endpoint if it is the only one or is {@code "ipc"}. Otherwise they are
 * distributed across the cluster.
 *
 * @param endpoints seed nodes as UDP {@code host:port} or as URLs, from which the client discovers the other members; {@code "ipc"}
 *     denotes the local node that shares {@code aeronDirectory}
 * @param clientId identity used to deduplicate writes, which no other client may ever use or guess; 0 generates a random id
 * @param firstSequence sequence number of the first write; see {@link Builder#firstSequence(long)}
 * @param aeronDirectory directory of a running Aeron media driver, or {@code null} to start an embedded one
 * @param tlsCa PEM file of the CA certificates that nodes are verified against, or {@code null} for plain text,
 *     and with HTTPS for the JDK's trusted CAs
 * @param requestTimeout time limit for a request, including retries
 * @param connectTimeout maximum time that {@link GrapeClient#connect} waits for a node to respond
 * @param attemptTimeout initial time to wait for a response before resending a request
 * @param maxInFlight number of request slots, 1 to {@value #MAX_IN_FLIGHT_LIMIT}
 * @param bulkLoad whether writes are exempt from indexing back-pressure
 * @param unorderedWrites whether later writes may overtake a slow write by filter
 * @param pinned whether to use only the first endpoint and ignore leader redirects
 * @param idleStrategy idle strategy of the polling thread: {@code backoff}, {@code yield}, {@code sleep} or
 *     {@code busy-spin}
 * @param credentials opaque bytes for the node's authenticator, such as an API key
 * @param missingQuorum see {@link Builder#failWithoutQuorum}
 * @param localLink see {@link Builder#localLink}
 */
@SuppressWarnings("ArrayRecordComponent")
public record ClientConfig(
        List<String> endpoints,
        long clientId,
        long firstSequence,
        @Nullable Path aeronDirectory,
        @Nullable Path tlsCa,
        Duration requestTimeout,
        Duration connectTimeout,
        Duration attemptTimeout,
        int maxInFlight,
        boolean bulkLoad,
        boolean unorderedWrites,
        boolean pinned,
        String idleStrategy,
        byte[] credentials,
        IntFunction<@Nullable String> missingQuorum,
        @Nullable LocalLink localLink) {

    /**
     * The upper bound of {@link #maxInFlight()}, equal to the size of the cluster's per-client deduplication window.
     */
    public static final int MAX_IN_FLIGHT_LIMIT = Sequences.WINDOW;

    /**
     * Validates the settings, and copies {@code endpoints} and {@code credentials}.
     *
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if a setting is invalid
     */
    public ClientConfig {
        endpoints = List.copyOf(endpoints);
        if (endpoints.isEmpty()) {
            throw invalid("endpoints", "specify at least one node as host:port");
        }
        for (String endpoint : endpoints) {
            if (RelayUrl.isUrl(endpoint) != RelayUrl.isUrl(endpoints.getFirst())) {
                throw invalid("endpoints", "URLs cannot be mixed with host:port; give only one kind");
            } else if (RelayUrl.isUrl(endpoint)) {
                RelayUrl.parse(endpoint);
            } else if (!endpoint.equals(ClientNetwork.IPC_ENDPOINT)) {
                checkEndpoint(endpoint);
            } else if (aeronDirectory == null) {
                throw invalid(
                        "endpoints",
                        "ipc requires aeronDirectory to be set to the directory of the node's media driver");
            }
        }
        if (firstSequence < 1) {
            throw invalid("firstSequence", "must be at least 1, but was " + firstSequence);
        }

        checkPositive("requestTimeout", requestTimeout);
        checkPositive("connectTimeout", connectTimeout);
        checkPositive("attemptTimeout", attemptTimeout);
        if (maxInFlight < 1 || maxInFlight > MAX_IN_FLIGHT_LIMIT) {
            throw invalid("maxInFlight", "must be between 1 and " + MAX_IN_FLIGHT_LIMIT + ", but was " + maxInFlight);
        }
        credentials = credentials.clone();
    }

    private static void checkEndpoint(String endpoint) {
        int colon = endpoint.lastIndexOf(':');
        if (colon < 1 || endpoint.indexOf('|') >= 0) {
            throw invalid("endpoints", "'" + endpoint + "' is not host:port, or a URL such as http://localhost:6333");
        }
        try {
            int port = Integer.parseInt(endpoint.substring(colon + 1));
            if (port < 1 || port > 65_535) {
                throw invalid("endpoints", "the port of '" + endpoint + "' must be between 1 and 65535");
            }
        } catch (NumberFormatException cause) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "endpoints: '" + endpoint + "' is not host:port, or a URL such as http://localhost:6333",
                    cause);
        }
    }

    private static void checkPositive(String key, Duration duration) {
        if (duration.isNegative() || duration.isZero()) {
            throw invalid(key, "must be positive, but was " + duration);
        }
    }

    private static GrapeException invalid(String key, String reason) {
        return new GrapeException(ErrorCode.INVALID_CONFIGURATION, key + ": " + reason);
    }

    /** Returns a builder with default settings. At least one endpoint must be added to it. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Creates a configuration with default settings.
     *
     * @param endpoints one or more seed nodes as {@code host:port}, or their URLs
     * @return the configuration
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if no endpoint is given or one is malformed
     */
    public static ClientConfig of(String... endpoints) {
        return builder().endpoints(List.of(endpoints)).build();
    }

    /** Returns a builder that starts with these settings. */
    public Builder toBuilder() {
        Builder builder = new Builder().endpoints(endpoints);
        builder.clientId = clientId;
        builder.firstSequence = firstSequence;
        builder.aeronDirectory = aeronDirectory;
        builder.tlsCa = tlsCa;
        builder.requestTimeout = requestTimeout;
        builder.connectTimeout = connectTimeout;
        builder.attemptTimeout = attemptTimeout;
        builder.maxInFlight = maxInFlight;
        builder.bulkLoad = bulkLoad;
        builder.unorderedWrites = unorderedWrites;
        builder.pinned = pinned;
        builder.idleStrategy = idleStrategy;
        builder.credentials = credentials;
        builder.missingQuorum = missingQuorum;
        builder.localLink = localLink;
        return builder;
    }

    /** Builds a {@link ClientConfig}. Settings are validated by {@link #build}. Not thread-safe. */
    public static final class Builder {
        private final List<String> endpoints = new ArrayList<>();
        private long clientId;
        private long firstSequence = 1;
        private @Nullable Path aeronDirectory;
        private @Nullable Path tlsCa;
        private Duration requestTimeout = Duration.ofSeconds(10);
        private Duration connectTimeout = Duration.ofSeconds(10);
        private Duration attemptTimeout = Duration.ofSeconds(1);
        private int maxInFlight = 64;
        private boolean bulkLoad;
        private boolean unorderedWrites;
        private boolean pinned;
        private String idleStrategy = "backoff";
        private byte[] credentials = new byte[0];
        private IntFunction<@Nullable String> missingQuorum = groupId -> null;
        private @Nullable LocalLink localLink;

        private Builder() {}

        /**
         * Adds a seed node.
         *
         * @param endpoint the node's address as {@code host:port}, or its URL
         * @return this builder
         */
        public Builder endpoint(String endpoint) {
            endpoints.add(endpoint);
            return this;
        }

        /**
         * Adds a local node that is reached over shared memory, and uses that node's media driver.
         *
         * @param directory the directory of the node's Aeron media driver
         * @return this builder
         */
        public Builder ipc(Path directory) {
            aeronDirectory = directory;
            return endpoint(ClientNetwork.IPC_ENDPOINT);
        }

        /**
         * Adds several seed nodes.
         *
         * @param values the nodes' addresses as {@code host:port}, or their URLs
         * @return this builder
         */
        public Builder endpoints(List<String> values) {
            endpoints.addAll(values);
            return this;
        }

        /**
         * Restricts the client to one node, replacing any endpoints added earlier. Requests that require the leader
         * fail with {@code NOT_LEADER} if that node is a follower.
         *
         * @param endpoint the node's address as {@code host:port}, or its URL
         * @return this builder
         */
        public Builder pinnedEndpoint(String endpoint) {
            endpoints.clear();
            endpoints.add(endpoint);
            pinned = true;
            return this;
        }

        /**
         * Sets the identity that the cluster uses to deduplicate writes. A fixed id is needed only to deduplicate
         * across application restarts; see {@link SequencedWrites}.
         *
         * @param value an id that no other client ever uses, or 0 (the default) to generate a random one
         * @return this builder
         */
        public Builder clientId(long value) {
            clientId = value;
            return this;
        }

        /**
         * Sets the sequence number of the first write. When reusing a client id, pass the previous client's
         * {@link SequencedWrites#lastSequence()} plus one. Otherwise the cluster treats new writes as duplicates and does
         * not apply them.
         *
         * @param value at least 1; the default is 1
         * @return this builder
         */
        public Builder firstSequence(long value) {
            firstSequence = value;
            return this;
        }

        /**
         * Selects an external Aeron media driver.
         *
         * @param value the directory of a running driver, or {@code null} (the default) to start an embedded one
         * @return this builder
         */
        public Builder aeronDirectory(@Nullable Path value) {
            aeronDirectory = value;
            return this;
        }

        /**
         * Enables TLS 1.3. A node's certificate must be signed by one of the given CAs, and name the host under which
         * the node is addressed. Changes to the file take effect without a new client.
         *
         * <p>With a URL, the scheme decides about TLS. The file is read once, and replaces the CAs that the JDK trusts.
         *
         * @param value a PEM file of CA certificates, or {@code null} (the default) for plain text
         * @return this builder
         */
        public Builder tlsCa(@Nullable Path value) {
            tlsCa = value;
            return this;
        }

        /**
         * Sets how long a request, including its retries, may take before it fails with {@code TIMED_OUT}. The same
         * limit applies to waiting for a request slot.
         *
         * @param value a positive duration; the default is 10 seconds
         * @return this builder
         */
        public Builder requestTimeout(Duration value) {
            requestTimeout = value;
            return this;
        }

        /**
         * Sets how long {@link GrapeClient#connect} waits for a node to respond.
         *
         * @param value a positive duration; the default is 10 seconds
         * @return this builder
         */
        public Builder connectTimeout(Duration value) {
            connectTimeout = value;
            return this;
        }

        /**
         * Sets how long to wait for a response before resending a request. The wait doubles with each attempt, up to
         * eight times this value, and each full MiB of the request adds this value once more.
         *
         * @param value a positive duration; the default is 1 second, and with URLs the minimum is 3 seconds
         * @return this builder
         */
        public Builder attemptTimeout(Duration value) {
            attemptTimeout = value;
            return this;
        }

        /**
         * Sets the number of request slots, which limits the requests awaiting a response. A request uses one slot
         * for each Raft group that it involves, and a write needs all of its slots at once.
         *
         * @param value 1 to {@value ClientConfig#MAX_IN_FLIGHT_LIMIT}; the default is 64
         * @return this builder
         */
        public Builder maxInFlight(int value) {
            maxInFlight = value;
            return this;
        }

        /**
         * Exempts this client's writes from indexing back-pressure. The points are searchable at once, but searches
         * are slower until {@link io.grape.client.collection.CollectionInfo#unindexedVectors} has fallen again. Off by default.
         */
        public Builder bulkLoad(boolean value) {
            bulkLoad = value;
            return this;
        }

        /**
         * Lets later writes overtake a write by filter while the leader scans for its points. This suits a client that
         * serves independent callers. Off by default.
         */
        public Builder unorderedWrites(boolean value) {
            unorderedWrites = value;
            return this;
        }

        /**
         * Sets how the polling thread waits for work, which trades CPU usage against latency.
         *
         * @param value {@code backoff} (the default), {@code yield}, {@code sleep} or {@code busy-spin}
         * @return this builder
         */
        public Builder idleStrategy(String value) {
            idleStrategy = value;
            return this;
        }

        /**
         * Sets the credentials to present when opening a session. By default there are none.
         *
         * @param value opaque bytes for the node's authenticator, such as an API key; copied
         * @return this builder
         */
        public Builder credentials(byte[] value) {
            credentials = value.clone();
            return this;
        }

        /**
         * Lets a client inside a node use that node's knowledge of quorums. A request that needs a leader and finds none
         * then fails with {@code NO_QUORUM}, instead of waiting for its deadline.
         *
         * @param messageByGroup returns the error message for a group id, or null to keep waiting; must not block
         * @return this builder
         */
        public Builder failWithoutQuorum(IntFunction<@Nullable String> messageByGroup) {
            missingQuorum = messageByGroup;
            return this;
        }

        /**
         * Lets a client inside a node execute blocking reads on the calling thread, if that node can serve them.
         *
         * @param link the link of the node at the endpoint {@code "ipc"}, or null to send every read through a session
         * @return this builder
         */
        public Builder localLink(@Nullable LocalLink link) {
            localLink = link;
            return this;
        }

        /**
         * Validates the settings and creates the configuration.
         *
         * @return the configuration
         * @throws GrapeException with {@code INVALID_CONFIGURATION} if a setting is invalid; the message identifies
         *     it
         */
        public ClientConfig build() {
            return new ClientConfig(
                    endpoints,
                    clientId,
                    firstSequence,
                    aeronDirectory,
                    tlsCa,
                    requestTimeout,
                    connectTimeout,
                    attemptTimeout,
                    maxInFlight,
                    bulkLoad,
                    unorderedWrites,
                    pinned,
                    idleStrategy,
                    credentials,
                    missingQuorum,
                    localLink);
        }
    }
}
