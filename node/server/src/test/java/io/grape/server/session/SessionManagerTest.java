package io.grape.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.grape.cluster.MemberConfig;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MetadataStateMachine;
import io.grape.codecs.Operation;
import io.grape.codecs.Role;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.codecs.sbe.SessionConnectDecoder;
import io.grape.codecs.sbe.SessionConnectEncoder;
import io.grape.codecs.sbe.SessionCredentialsDecoder;
import io.grape.codecs.sbe.SessionCredentialsEncoder;
import io.grape.codecs.sbe.SessionEventDecoder;
import io.grape.codecs.sbe.SessionStatus;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.common.security.Principal;
import io.grape.common.security.Token;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.server.metrics.IngressCounter;
import io.grape.server.security.Authenticator;
import io.grape.shards.ShardRouter;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.config.NodeLimits;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.state.StateLimits;
import io.grape.store.state.StateMachine;
import io.grape.transport.ClientEgress;
import io.grape.transport.MessageHandler;
import io.grape.transport.NodeStreams;
import io.grape.transport.SendOutcome;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class SessionManagerTest {
    private static final long MS = 1_000_000;

    /** Records the session events sent to a client. */
    private final class RecordingEgress implements ClientEgress {
        private final List<SessionStatus> statuses = new ArrayList<>();
        private final List<ErrorCode> codes = new ArrayList<>();
        private int members = -1;
        private long sessionId;
        private List<Number> leaderTermAndCommit = List.of();
        private boolean closed;

        @Override
        public SendOutcome offer(DirectBuffer buffer, int offset, int length) {
            SessionEventDecoder event =
                    new SessionEventDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
            statuses.add(event.status());
            codes.add(event.code());
            sessionId = event.sessionId();
            leaderTermAndCommit = List.of(event.leaderNodeId(), event.leaderTerm(), event.commitIndex());
            members = event.members().count();
            return SendOutcome.SENT;
        }

        @Override
        public boolean isRequestSource() {
            return isSameConnection;
        }

        @Override
        public boolean isConnected() {
            return clientsConnected && !closed;
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    /** Accepts three fixed keys, and anything that starts with "token". */
    private static final class FakeAuthenticator implements Authenticator {
        private final Map<String, Role> roles =
                new HashMap<>(Map.of("reader", Role.READ, "admin", Role.ADMIN, "scraper", Role.METRICS));
        private long generation;
        private boolean tokensHaveExpired;
        private Runnable afterNextGenerationRead = () -> {};

        @Override
        public Principal authenticate(byte[] credentials) {
            String name = new String(credentials, StandardCharsets.US_ASCII);
            if (name.startsWith("token")) {
                return new Principal(name, Role.READ, Principal.UNSCOPED, null, new Token(Map.of(), Map.of(), 0, 0));
            }
            Role role = roles.get(name);
            return role == null ? null : new Principal(name, role);
        }

        @Override
        public boolean isValid(Principal principal) {
            return principal.token() == null ? roles.containsKey(principal.name()) : !tokensHaveExpired;
        }

        @Override
        public long generation() {
            long current = generation;
            Runnable hook = afterNextGenerationRead;
            afterNextGenerationRead = () -> {};
            hook.run();
            return current;
        }
    }

    private BooleanType isShared = BooleanType.FALSE;
    private boolean clientsConnected = true;
    private boolean isSameConnection = true;
    private List<MemberConfig> members = List.of(new MemberConfig(0, "a:1"), new MemberConfig(1, "b:1"));
    private final List<RecordingEgress> egresses = new ArrayList<>();
    private final FakeAuthenticator authenticator = new FakeAuthenticator();
    private final GroupStatus status = new GroupStatus();
    private final SessionRegistry registry = TestSessions.registry();
    private final SessionManager sessions = new SessionManager(
            new NodeStreams() {
                @Override
                public int pollRaft(MessageHandler handler, int limit) {
                    return 0;
                }

                @Override
                public int pollIngress(MessageHandler handler, int limit) {
                    return 0;
                }

                @Override
                public int doSendWork() {
                    return 0;
                }

                @Override
                public ClientEgress openEgress(boolean isAuthenticated) {
                    RecordingEgress egress = new RecordingEgress();
                    egresses.add(egress);
                    return egress;
                }
            },
            registry,
            groups(),
            () -> members,
            NodeLimits.defaults(),
            0,
            new SessionPolicy(new java.util.SplittableRandom(1)::nextLong, authenticator, () -> 0));

    private HostedGroups groups() {
        ShardRouter router = new ShardRouter(InitialShardTable.of(16, 1, List.of(0, 1)));
        StateMachine state = new MetadataStateMachine(
                new ClusterState(router), TestSessions.replies(HostedGroups.METADATA), new StateLimits(16, 4));
        return new HostedGroups(List.of(new HostedGroup(HostedGroups.METADATA, state, () -> 0, status)), router);
    }

    @Test
    void sharedSessionHasNoRightsOfItsOwn() {
        long shared = connectShared("admin");
        assertThat(Operation.values())
                .filteredOn(operation -> sessions.authenticateRequest(shared, 1, operation.templateId())
                        != SessionManager.UNAUTHENTICATED)
                .containsExactlyInAnyOrder(Operation.ROUTE_QUERY, Operation.STATUS);
        assertThat(registry.find(shared).principal().collections()).isEmpty();
        assertThat(registry.isOpen(connectShared("invalid"))).isFalse();
    }

    @Test
    void keyOnASharedSessionAppliesOnceAndOnlyToItsRequest() {
        long shared = connectShared("reader");
        long admin = request(credentials(shared, "admin"));
        assertThat(sessions.allows(admin, UpsertDecoder.TEMPLATE_ID)).isTrue();
        assertThat(sessions.onActivity(admin, 0))
                .as("the caller's id is sent as a session id")
                .isFalse();
        long repeated = sessions.authenticateRequest(shared, 1, UpsertDecoder.TEMPLATE_ID);
        sessions.onCredentials(credentials(shared, "admin"));
        long otherRequest = sessions.authenticateRequest(shared, 2, UpsertDecoder.TEMPLATE_ID);

        assertThat(List.of(
                        repeated,
                        otherRequest,
                        request(credentials(shared, "token".repeat(4000))),
                        request(credentials(shared, "admi"))))
                .containsOnly(SessionManager.UNAUTHENTICATED);
        assertThat(sessions.requestMetrics().ingress().get(IngressCounter.AUTHENTICATION_FAILURES))
                .isEqualTo(4);
        assertThat(registry.find(request(credentials(shared, "reader")))
                        .principal()
                        .role())
                .isEqualTo(Role.READ);
    }

    @Test
    void sharedSessionLastsUntilAllItsKeysAreRevoked() {
        long shared = connectShared("admin");
        long admin = request(credentials(shared, "admin"));
        long reader = request(credentials(shared, "reader"));
        authenticator.roles.remove("admin");
        authenticator.generation++;
        sessions.doWork(0);
        assertThat(List.of(shared, admin, reader)).filteredOn(registry::isOpen).containsExactly(shared, reader);

        authenticator.roles.remove("reader");
        authenticator.generation++;
        assertThat(request(credentials(shared, "reader"))).isEqualTo(SessionManager.UNAUTHENTICATED);
        sessions.doWork(0);
        assertThat(registry.size()).isZero();
    }

    @Test
    void expiryClosesATokensSessionButNotASharedOne() {
        connect(1, 11, "token", 0);
        sessions.doWork(0);
        long own = egresses.getLast().sessionId;
        long shared = connectShared("token");
        long caller = request(credentials(shared, "token"));
        assertThat(List.of(own, shared, caller)).allMatch(registry::isOpen);

        authenticator.tokensHaveExpired = true;
        sessions.doWork(0);
        assertThat(List.of(own, shared)).filteredOn(registry::isOpen).containsExactly(shared);
    }

    @Test
    void manyTokensNeitherCloseASharedSessionNorDisplaceAKeyInUse() {
        long shared = connectShared("token");
        long admin = request(credentials(shared, "admin"));
        long[] callers = new long[300_000];
        for (int i = 0; i < callers.length; i++) {
            callers[i] = request(credentials(shared, "token" + i));
            if (i % 10_000 == 0) {
                assertThat(request(credentials(shared, "admin"))).isEqualTo(admin);
            }
        }
        int[] remembered = IntStream.range(0, callers.length)
                .filter(i -> registry.isOpen(callers[i]))
                .toArray();
        assertThat(registry.isOpen(shared)).isTrue();
        assertThat(remembered.length).isBetween(10_000, 65_536);
        assertThat(IntStream.of(remembered))
                .allMatch(i -> registry.find(callers[i]).principal().name().equals("token" + i));
    }

    @Test
    void keyForARequestClosesASessionThatWouldIgnoreIt() {
        connect(1, 10, "admin", 0);
        sessions.doWork(0);
        sessions.onCredentials(credentials(egresses.getLast().sessionId, "reader"));
        assertThat(registry.size()).isZero();
    }

    @Test
    void verifyingKnownKeysDoesNotAllocate() {
        long shared = connectShared("admin");
        var keys = new SessionCredentialsDecoder[1000];
        for (int i = 0; i < keys.length; i++) {
            authenticator.roles.put("key" + i, Role.READ);
            keys[i] = credentials(shared, "key" + i);
            assertThat(registry.find(request(keys[i])).principal().name()).isEqualTo("key" + i);
        }
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        int requests = 20_000;
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < requests; i++) {
            request(keys[i % keys.length].sbeRewind());
        }
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(requests);
    }

    private long connectShared(String key) {
        isShared = BooleanType.TRUE;
        connect(egresses.size(), 10, key, 0);
        sessions.doWork(0);
        return egresses.getLast().sessionId;
    }

    private long request(SessionCredentialsDecoder credentials) {
        sessions.onCredentials(credentials);
        return sessions.authenticateRequest(credentials.sessionId(), 1, UpsertDecoder.TEMPLATE_ID);
    }

    private static SessionCredentialsDecoder credentials(long sessionId, String key) {
        var buffer = new ExpandableArrayBuffer();
        new SessionCredentialsEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .sessionId(sessionId)
                .correlationId(1)
                .putCredentials(key.getBytes(StandardCharsets.US_ASCII), 0, key.length());
        return new SessionCredentialsDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
    }

    @Test
    void repeatedConnectOnAnotherConnectionIsAuthenticatedAgain() {
        connect(1, 10, "admin", 0);
        isSameConnection = false;
        connect(1, 10, "invalid", MS);
        assertThat(egresses.getLast().statuses).containsExactly(SessionStatus.REJECTED);
    }

    @Test
    void sessionHasPermissionsOfKeyRole() {
        connect(1, 10, "reader", 0);
        RecordingEgress reader = egresses.getFirst();
        assertThat(reader.statuses).containsExactly(SessionStatus.OPEN);
        assertThat(reader.members).isEqualTo(2);
        assertThat(sessions.allows(reader.sessionId, SearchDecoder.TEMPLATE_ID)).isTrue();
        assertThat(sessions.allows(reader.sessionId, UpsertDecoder.TEMPLATE_ID)).isFalse();

        connect(2, 20, "admin", 0);
        assertThat(sessions.allows(egresses.get(1).sessionId, UpsertDecoder.TEMPLATE_ID))
                .isTrue();
    }

    @Test
    void rejectsInvalidCredentialsWithoutRevealingMembers() {
        connect(1, 10, "invalid", 0);
        RecordingEgress rejected = egresses.getFirst();
        assertThat(rejected.statuses).containsExactly(SessionStatus.REJECTED);
        assertThat(rejected.codes).containsExactly(ErrorCode.AUTHENTICATION_FAILED);
        assertThat(rejected.members).isZero();
        assertThat(registry.size()).isZero();
        sessions.doWork(MS);
        assertThat(rejected.closed).isTrue();
        assertThat(sessions.allows(rejected.sessionId, SearchDecoder.TEMPLATE_ID))
                .isFalse();
        assertThat(sessions.requestMetrics().ingress().get(IngressCounter.AUTHENTICATION_FAILURES))
                .isEqualTo(1);
    }

    @Test
    void refusesASessionToAKeyForMetrics() {
        connect(1, 10, "scraper", 0);
        assertThat(egresses.getFirst().codes).containsExactly(ErrorCode.FORBIDDEN);
        assertThat(egresses.getFirst().members).isZero();
        assertThat(registry.size()).isZero();
    }

    @Test
    void revealsRaftStateOnlyToAuthenticatedClients() throws ReflectiveOperationException {
        // The mutators are private to the Raft pipeline.
        for (var entry : Map.of("leaderNodeId", 1, "term", 7, "commitIndex", 42).entrySet()) {
            Field field = GroupStatus.class.getDeclaredField(entry.getKey());
            field.setAccessible(true);
            field.setInt(status, entry.getValue());
        }
        connect(1, 10, "reader", 0);
        connect(2, 20, "invalid", 0);
        assertThat(egresses.get(0).leaderTermAndCommit).containsExactly(1, 7L, 42L);
        assertThat(egresses.get(1).leaderTermAndCommit).containsExactly(-1, 0L, 0L);
    }

    @Test
    void rateLimitsResponsesToFailedAuthentications() {
        for (int i = 0; i < 10_000; i++) {
            connect(1_000 + i, i, "invalid", i * MS / 100);
        }
        assertThat(sessions.requestMetrics().ingress().get(IngressCounter.AUTHENTICATION_FAILURES))
                .isEqualTo(10_000);
        assertThat(egresses).hasSize(SessionManager.FAILURES_PER_SECOND);
        connect(1, 1, "admin", 200 * MS);
        assertThat(egresses.getLast().statuses)
                .as("valid keys are not rate limited")
                .containsExactly(SessionStatus.OPEN);
        connect(5, 5, "invalid", 2_000 * MS);
        assertThat(egresses.getLast().statuses)
                .as("in the next rate limit window")
                .containsExactly(SessionStatus.REJECTED);
    }

    @Test
    void duplicateConnectOpensOneSession() {
        connect(1, 10, "admin", 0);
        connect(1, 10, "admin", MS);
        connect(1, 10, "admin", 2 * MS);
        assertThat(egresses).hasSize(1);
        assertThat(registry.size()).isEqualTo(1);
    }

    @Test
    void clientAtSessionLimitEvictsOnlyItsOwnSession() {
        int maxSessions = NodeLimits.defaults().maxSessions();
        connect(2, 5, "admin", 0);
        for (int i = 1; i < maxSessions; i++) {
            connect(1, 10 + i, "admin", 0);
        }
        connect(3, 7, "admin", MS);
        assertThat(egresses).as("another client").hasSize(maxSessions);
        connect(1, 8, "reader", MS);
        connect(1, 9, "invalid", MS);
        assertThat(egresses).as("same client id with other credentials").hasSize(maxSessions);
        assertThat(sessions.requestMetrics().ingress().get(IngressCounter.REJECTED_SESSIONS))
                .isEqualTo(3);

        connect(1, 10, "admin", MS);
        assertThat(egresses).hasSize(maxSessions + 1);
        assertThat(egresses.getLast().statuses).containsExactly(SessionStatus.OPEN);
        assertThat(egresses.get(1).closed)
                .as("client's oldest session is evicted")
                .isTrue();
        assertThat(egresses.get(1).statuses).as("eviction sends no event").containsExactly(SessionStatus.OPEN);
        assertThat(egresses.getFirst().closed).isFalse();
        assertThat(registry.size()).isEqualTo(maxSessions);
    }

    @Test
    void replayedMessagesOfOldSessionDoNotAffectNewSession() {
        connect(1, 10, "admin", 0);
        long oldSessionId = egresses.getFirst().sessionId;
        sessions.onClose(oldSessionId);
        connect(1, 11, "admin", MS);
        long newSessionId = egresses.get(1).sessionId;
        assertThat(newSessionId).isNotEqualTo(oldSessionId);
        sessions.onClose(oldSessionId);
        assertThat(sessions.onActivity(oldSessionId, 2 * MS)).isFalse();
        sessions.doWork(3 * MS);
        assertThat(registry.size()).isEqualTo(1);
        assertThat(sessions.allows(newSessionId, UpsertDecoder.TEMPLATE_ID)).isTrue();
        assertThat(sessions.allows(oldSessionId, UpsertDecoder.TEMPLATE_ID)).isFalse();
    }

    @Test
    void closesSessionsOfRevokedKey() {
        connect(1, 10, "reader", 0);
        connect(2, 20, "admin", 0);
        authenticator.roles.remove("reader");
        sessions.doWork(MS);
        assertThat(registry.size()).as("generation is unchanged").isEqualTo(2);
        authenticator.generation++;
        sessions.doWork(2 * MS);
        assertThat(registry.size()).isEqualTo(1);
        assertThat(egresses.getFirst().statuses).containsExactly(SessionStatus.OPEN, SessionStatus.CLOSED);
        assertThat(egresses.getFirst().closed).isTrue();
    }

    @Test
    void detectsRevocationThatRacesWithGenerationRead() {
        connect(1, 10, "reader", 0);
        authenticator.afterNextGenerationRead = () -> {
            authenticator.roles.remove("reader");
            authenticator.generation++;
        };
        sessions.doWork(MS);
        sessions.doWork(2 * MS);
        assertThat(registry.size()).isZero();
    }

    @Test
    void repeatedConnectsDoNotExtendHandshakeTimeout() {
        clientsConnected = false;
        for (int second = 0; second <= 5; second++) {
            connect(1, 10, "invalid", second * 1_000 * MS);
        }
        assertThat(egresses).hasSize(1);
        assertThat(egresses.getFirst().closed).isTrue();
    }

    @Test
    void sessionEventFitsAllMembersWithLongestEndpoints() {
        String longestEndpoint = "n".repeat(253) + ":65535";
        assertThat(MemberConfig.isValid(63, longestEndpoint)).isTrue();
        assertThat(MemberConfig.isValid(63, "n" + longestEndpoint))
                .as("host name is too long")
                .isFalse();
        members = IntStream.range(0, 200)
                .mapToObj(node -> new MemberConfig(node, longestEndpoint))
                .toList();
        connect(1, 10, "reader", 0);
        assertThat(egresses.getFirst().members).isEqualTo(200);
    }

    @Test
    void rejectsOversizedCredentials() {
        connect(1, 10, "x".repeat(Authenticator.MAX_CREDENTIALS_LENGTH + 1), 0);
        assertThat(egresses.getFirst().statuses).containsExactly(SessionStatus.REJECTED);
    }

    private void connect(long clientId, long correlationId, String credentials, long nowNs) {
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[2 * Authenticator.MAX_CREDENTIALS_LENGTH]);
        byte[] bytes = credentials.getBytes(StandardCharsets.US_ASCII);
        new SessionConnectEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .correlationId(correlationId)
                .clientId(clientId)
                .isShared(isShared)
                .protocolVersion(1)
                .putCredentials(bytes, 0, bytes.length);
        sessions.onConnect(
                new SessionConnectDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()), nowNs);
        sessions.doWork(nowNs);
    }
}
