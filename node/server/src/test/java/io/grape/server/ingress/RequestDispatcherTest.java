package io.grape.server.ingress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.grape.cluster.AdminRequests;
import io.grape.cluster.MemberConfig;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.metadata.MetadataStateMachine;
import io.grape.codecs.FeatureVersion;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.Consistency;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ErrorReplyDecoder;
import io.grape.codecs.sbe.FragmentEncoder;
import io.grape.codecs.sbe.ListCollectionsEncoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.RegisterNodeEncoder;
import io.grape.codecs.sbe.SessionCloseEncoder;
import io.grape.codecs.sbe.SessionConnectEncoder;
import io.grape.codecs.sbe.SessionCredentialsEncoder;
import io.grape.codecs.sbe.SessionEventDecoder;
import io.grape.codecs.sbe.StatusEncoder;
import io.grape.engine.trace.RequestTracer;
import io.grape.raft.pipeline.GroupStatus;
import io.grape.raft.pipeline.InboundRing;
import io.grape.raft.pipeline.InboundRouter;
import io.grape.raft.pipeline.RequestSink;
import io.grape.reads.TestContexts;
import io.grape.reads.points.QueryPool;
import io.grape.server.RequestReplies;
import io.grape.server.metrics.IngressCounter;
import io.grape.server.security.Authenticator;
import io.grape.server.session.ReplyPublisher;
import io.grape.server.session.SessionManager;
import io.grape.server.session.SessionPolicy;
import io.grape.server.session.SessionRegistry;
import io.grape.server.session.TestSessions;
import io.grape.shards.ShardRouter;
import io.grape.shards.table.InitialShardTable;
import io.grape.store.capacity.NodeResources;
import io.grape.store.config.NodeLimits;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.state.StateLimits;
import io.grape.store.testing.EmptyStore;
import io.grape.store.testing.TestMachines;
import io.grape.transport.ClientEgress;
import io.grape.transport.MessageHandler;
import io.grape.transport.NodeStreams;
import io.grape.transport.SendOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class RequestDispatcherTest {
    private static final RequestDispatcher.AdminHandlers NO_ADMIN = new RequestDispatcher.AdminHandlers(
            (_, _, _) -> ErrorCode.UNSUPPORTED_VERSION, (_, _) -> ErrorCode.UNSUPPORTED_VERSION, new AdminRequests() {
                @Override
                public ErrorCode join(RequestView request) {
                    return ErrorCode.UNSUPPORTED_VERSION;
                }

                @Override
                public ErrorCode changePlacement(RequestView request) {
                    return ErrorCode.UNSUPPORTED_VERSION;
                }

                @Override
                public ErrorCode queryPlacement(RequestView request) {
                    return ErrorCode.UNSUPPORTED_VERSION;
                }
            });

    private static final long SESSION = 7;

    private boolean isSameConnection = true;
    private long openedSessionId;
    private String lastErrorText = "";
    private final List<ErrorCode> errors = new ArrayList<>();
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[256]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final SessionRegistry registry = TestSessions.registry();
    private final ReplyPublisher replies = new ReplyPublisher(registry, HostedGroups.METADATA, () -> 0);
    private final ShardRouter router = new ShardRouter(InitialShardTable.of(16, 1, List.of(0)));
    private final MetadataStateMachine state =
            new MetadataStateMachine(new ClusterState(router), replies, new StateLimits(16, 4));
    private final HostedGroups groups = new HostedGroups(
            List.of(new HostedGroup(HostedGroups.METADATA, state, () -> 0, new GroupStatus())), router);
    private final SessionManager sessions = new SessionManager(
            new StubStreams(),
            registry,
            groups,
            () -> List.of(new MemberConfig(0, "a:1")),
            NodeLimits.defaults(),
            0,
            new SessionPolicy(new AtomicLong(SESSION)::getAndIncrement, Authenticator.NONE, () -> 0));
    private final Ingress ingress = new Ingress(
            new StubStreams(),
            new InboundRouter(List.of(new InboundRing(8, 4096)), 0),
            sessions,
            replies,
            groups,
            state.cluster(),
            NodeLimits.defaults(),
            600_000,
            Runnable::run,
            NodeResources.unlimited(() -> 0, () -> 0),
            () -> 1,
            () -> 1,
            List.of());
    private final RequestDispatcher dispatcher = new RequestDispatcher(ingress, NO_ADMIN);

    /** A transport with one client that accepts every message. */
    private final class StubStreams implements NodeStreams, ClientEgress {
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
            return this;
        }

        @Override
        public SendOutcome offer(DirectBuffer buffer, int offset, int length) {
            var decoder = new MessageHeaderDecoder().wrap(buffer, offset);
            if (decoder.templateId() == ErrorReplyDecoder.TEMPLATE_ID) {
                var reply = new ErrorReplyDecoder().wrapAndApplyHeader(buffer, offset, decoder);
                errors.add(reply.code());
                lastErrorText = reply.text();
            } else if (decoder.templateId() == SessionEventDecoder.TEMPLATE_ID) {
                var event = new SessionEventDecoder().wrapAndApplyHeader(buffer, offset, decoder);
                openedSessionId = event.sessionId();
                if (event.code() != ErrorCode.OK) {
                    errors.add(event.code());
                }
            }
            return SendOutcome.SENT;
        }

        @Override
        public boolean isRequestSource() {
            return isSameConnection;
        }

        @Override
        public boolean isConnected() {
            return true;
        }

        @Override
        public void close() {}
    }

    /**
     * Clients poll every node's status once per second. Counting that would make idle followers appear to be serving
     * reads.
     */
    @Test
    void statusRequestIsNotCountedAsRead() {
        connect(1);

        dispatch(new StatusEncoder()
                .wrapAndApplyHeader(frame, 0, header)
                .sessionId(SESSION)
                .groupId(HostedGroups.METADATA)
                .encodedLength());
        assertThat(sessions.requestMetrics().ingress().get(IngressCounter.READS))
                .isZero();

        dispatch(new ListCollectionsEncoder()
                .wrapAndApplyHeader(frame, 0, header)
                .sessionId(SESSION)
                .groupId(HostedGroups.METADATA)
                .consistency(Consistency.LOCAL)
                .name("")
                .encodedLength());
        assertThat(sessions.requestMetrics().ingress().get(IngressCounter.READS))
                .isOne();
    }

    /** Each component builds its handler registry on construction, which fails if a handler is missing. */
    @Test
    void everyOperationHasAHandler() {
        QueryPool pool = new QueryPool(1, replies, registry::isOpen, () -> 0, RequestTracer.untimed());

        assertThatNoException().isThrownBy(() -> TestMachines.data((_, _) -> new EmptyStore(), replies, 1, 1));
        assertThatNoException().isThrownBy(() -> TestContexts.worker(pool, groups, state.cluster(), replies));
        assertThatNoException()
                .isThrownBy(() -> InlineHandlers.create(
                        (_, _) -> ErrorCode.OK,
                        (_, _) -> ErrorCode.OK,
                        (_, _) -> ErrorCode.OK,
                        (_, _) -> ErrorCode.OK,
                        (_, _) -> ErrorCode.OK,
                        NO_ADMIN,
                        router,
                        replies));
    }

    @Test
    void onlyOpenSessionsHoldMemoryForFragmentsAndOnlyUntilTheyStall() {
        connect(1);
        connect(2);
        sendFirstFragment(99, MessageLimits.MAX_REQUEST_BYTES);
        sendFirstFragment(SESSION, MessageLimits.MAX_REQUEST_BYTES);
        assertThat(errors).isEmpty();
        sendFirstFragment(SESSION + 1, MessageLimits.MAX_REQUEST_BYTES);
        dispatcher.expireFragments(RequestAssembler.STALL_TIMEOUT_NS);
        sendFirstFragment(SESSION + 1, MessageLimits.MAX_REQUEST_BYTES);
        assertThat(errors).containsExactly(ErrorCode.BACK_PRESSURE);
    }

    @Test
    void oversizedAndMalformedFragmentedRequestsAreRejected() {
        connect(1);
        sendFirstFragment(SESSION, MessageLimits.MAX_REQUEST_BYTES + 1);
        sendFirstFragment(SESSION, 1);
        assertThat(errors).containsExactly(ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.MALFORMED_MESSAGE);
    }

    /** No operation needs more than the baseline yet, so the group is given a synthetic version below it. */
    @Test
    void operationWaitsForItsFeatureVersionOrIsRejectedIfAMemberLacksIt() {
        int lower = FeatureVersion.BASELINE - 1;
        int featureVersionOffset = 16;
        byte[] saved = state.save();
        new UnsafeBuffer(saved).putInt(featureVersionOffset, lower);
        state.load(1, saved, Map.of());
        connect(1);
        Runnable request = () -> dispatch(new StatusEncoder()
                .wrapAndApplyHeader(frame, 0, header)
                .sessionId(SESSION)
                .groupId(HostedGroups.METADATA)
                .encodedLength());

        request.run();
        int length = new RegisterNodeEncoder()
                .wrapAndApplyHeader(frame, 0, header)
                .nodeId(0)
                .weight(1)
                .featureVersion(lower)
                .endpoint("")
                .zone("")
                .limit();
        state.cluster().apply(RegisterNodeEncoder.TEMPLATE_ID, 2, frame, 0, length);
        request.run();

        assertThat(errors).containsExactly(ErrorCode.BACK_PRESSURE, ErrorCode.UNSUPPORTED_VERSION);
        assertThat(lastErrorText)
                .contains(
                        "requires feature version " + FeatureVersion.BASELINE + ", but version " + lower + " is active",
                        "upgrade or remove nodes [0]");
    }

    @Test
    void requestOfANewerSchemaIsRejectedIfItHasANewField() {
        connect(1);
        new StatusEncoder()
                .wrapAndApplyHeader(frame, 0, header)
                .sessionId(SESSION)
                .groupId(HostedGroups.METADATA);
        header.version(MessageHeaderEncoder.SCHEMA_VERSION + 1);
        dispatch(StatusEncoder.BLOCK_LENGTH);
        assertThat(errors).isEmpty();

        header.blockLength(StatusEncoder.BLOCK_LENGTH + 1);
        dispatch(StatusEncoder.BLOCK_LENGTH + 1);
        assertThat(errors).containsExactly(ErrorCode.UNSUPPORTED_VERSION);
    }

    @Test
    void requestWithANewFieldIsAlsoRejectedOnASharedSession() {
        connect(1, BooleanType.TRUE);
        dispatch(new SessionCredentialsEncoder()
                .wrapAndApplyHeader(frame, 0, header)
                .sessionId(openedSessionId)
                .correlationId(5)
                .putCredentials(new byte[1], 0, 1)
                .encodedLength());
        new StatusEncoder()
                .wrapAndApplyHeader(frame, 0, header)
                .sessionId(openedSessionId)
                .correlationId(5)
                .groupId(HostedGroups.METADATA);
        header.version(MessageHeaderEncoder.SCHEMA_VERSION + 1).blockLength(StatusEncoder.BLOCK_LENGTH + 1);
        dispatch(StatusEncoder.BLOCK_LENGTH + 1);
        assertThat(errors).containsExactly(ErrorCode.UNSUPPORTED_VERSION);
    }

    @Test
    void writeDuringALeadershipTransferNamesTheNewLeader() {
        connect(1);
        var pipelineReplies = new RequestReplies(replies, (_, _, _, _) -> true, _ -> null, () -> "");

        pipelineReplies.onRejected(SESSION, 1, RequestSink.LEADER_CHANGING, 0);

        assertThat(errors).containsExactly(ErrorCode.BACK_PRESSURE);
        assertThat(lastErrorText).contains("new leader");
    }

    @Test
    void sessionIdIsUselessOnAnotherConnection() {
        connect(1);
        isSameConnection = false;

        sendFirstFragment(SESSION, 1);
        dispatcher.onInvalidFrame(frame, 0, 64, 64, ErrorCode.MALFORMED_MESSAGE, 0);
        dispatch(new SessionCloseEncoder()
                .wrapAndApplyHeader(frame, 0, header)
                .sessionId(SESSION)
                .encodedLength());

        assertThat(errors).isEmpty();
        assertThat(registry.isOpen(SESSION)).isTrue();
    }

    private void sendFirstFragment(long sessionId, int totalLength) {
        dispatch(new FragmentEncoder()
                .wrapAndApplyHeader(frame, 0, header)
                .sessionId(sessionId)
                .totalLength(totalLength)
                .dataOffset(0)
                .putData(new byte[1], 0, 1)
                .encodedLength());
    }

    private void connect(long clientId) {
        connect(clientId, BooleanType.FALSE);
    }

    private void connect(long clientId, BooleanType isShared) {
        dispatch(new SessionConnectEncoder()
                .wrapAndApplyHeader(frame, 0, header)
                .correlationId(1)
                .clientId(clientId)
                .protocolVersion(1)
                .isShared(isShared)
                .putCredentials(new byte[0], 0, 0)
                .encodedLength());
        sessions.doWork(0);
    }

    private void dispatch(int bodyLength) {
        dispatcher.onFrame(frame, 0, MessageHeaderEncoder.ENCODED_LENGTH + bodyLength, 0);
    }
}
