package io.grape.server.ingress;

import io.grape.cluster.AdminRequests;
import io.grape.cluster.DroppedCollectionReaper;
import io.grape.cluster.Proposer;
import io.grape.cluster.metadata.ClusterState;
import io.grape.cluster.migration.MigrationRequester;
import io.grape.codecs.BackPressure;
import io.grape.codecs.FrameValidator;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestField;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.FragmentDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.SessionCancelDecoder;
import io.grape.codecs.sbe.SessionCloseDecoder;
import io.grape.codecs.sbe.SessionConnectDecoder;
import io.grape.codecs.sbe.SessionCredentialsDecoder;
import io.grape.codecs.sbe.SessionKeepAliveDecoder;
import io.grape.common.HandlerRegistry;
import io.grape.common.security.Principal;
import io.grape.platform.Counters;
import io.grape.platform.HotPath;
import io.grape.raft.pipeline.InboundRouter;
import io.grape.raft.pipeline.ReadConsistency;
import io.grape.server.metrics.IngressCounter;
import io.grape.server.metrics.RequestMetrics;
import io.grape.server.security.AccessRules;
import io.grape.server.security.AdminAction;
import io.grape.server.session.ErrorMessages;
import io.grape.server.session.ReplyPublisher;
import io.grape.server.session.SessionManager;
import io.grape.store.admission.CandidateScan;
import io.grape.store.admission.WriteAdmission;
import io.grape.store.admission.WriteLimits;
import io.grape.store.capacity.ClientPressure;
import io.grape.store.catalog.CollectionDescriptor;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import java.nio.ByteOrder;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes and routes validated client frames, and responds with an error if a request cannot be dispatched.
 * Confined to the ingress thread.
 *
 * <p>Every request starts with its session id and correlation id, so it can be rejected without a type-specific
 * decoder.
 */
final class RequestDispatcher {
    static final int SESSION_ID_OFFSET = 0;
    static final int CORRELATION_ID_OFFSET = Long.BYTES;

    /** The part of the heap that scans may hold is 1 / this. */
    private static final int SCAN_HEAP_DIVISOR = 16;

    /** A member that has never started must not prevent every creation. */
    private static final long MAX_ACTIVATION_WAIT_NS = TimeUnit.SECONDS.toNanos(2);

    private final ClusterState cluster;
    private final SessionManager sessions;
    private final ReplyPublisher replies;
    private final InboundRouter rings;
    private final HostedGroups groups;
    private final AccessRules access;
    private final WriteAdmission writes;
    private final AdmissionQueue admission;
    private final EmbedHandler embeddings;
    private final EntryClock entryClock;
    private final GroupResolver groupResolver;
    private final RequestAssembler assembler;
    private final FragmentDecoder fragment = new FragmentDecoder();
    private final RequestMetrics requestMetrics;
    private final HandlerRegistry<InlineHandler> inlineHandlers;
    private final RequestView request = new RequestView();

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SessionConnectDecoder connect = new SessionConnectDecoder();
    private final SessionCredentialsDecoder credentials = new SessionCredentialsDecoder();
    private final UnsafeBuffer writableFrame = new UnsafeBuffer();

    private final Counters<IngressCounter> counters;
    private long requestNs;
    private OptionalLong activationDeadlineNs = OptionalLong.empty();

    /**
     * The handlers of admin requests.
     *
     * @param migrations handles single-shard migrations
     * @param rebalance handles rebalance requests
     * @param admin handles replica placement requests
     */
    record AdminHandlers(MigrationRequester migrations, InlineHandler rebalance, AdminRequests admin) {}

    RequestDispatcher(Ingress ingress, AdminHandlers adminHandlers) {
        this.cluster = ingress.cluster();
        this.sessions = ingress.sessions();
        this.replies = ingress.replies();
        this.rings = ingress.rings();
        this.groups = ingress.groups();
        this.access = AccessRules.of(groups, cluster);
        this.assembler = new RequestAssembler(ingress.limits().maxMessageLength(), replies);
        this.groupResolver = new GroupResolver(groups.router());
        this.requestMetrics = sessions.requestMetrics();
        this.counters = requestMetrics.ingress();
        var limits = new WriteLimits(
                ingress.limits(),
                ingress.limits().inFlightBytes(),
                Runtime.getRuntime().maxMemory(),
                ingress.resources().withWallClock(ingress.dropClock()),
                ingress.expiryClock());
        this.writes = new WriteAdmission(
                groups, limits, access.features(), replies::principal, (_, group) -> checkAccess(group));
        var scans = new ScanQueue(
                ingress.admission(),
                new ScanHost(ingress.resources().pressure()),
                replies,
                limits.heapBytes() / SCAN_HEAP_DIVISOR);
        this.admission = new AdmissionQueue(ingress.admission(), this::checkUpdate, scans, replies);
        this.embeddings = new EmbedHandler(ingress.embeddings(), replies);
        this.entryClock = ingress.newEntryClock();
        this.inlineHandlers = InlineHandlers.create(
                (_, group) -> offerRead(group, ReadConsistency.LOCAL, 0),
                new PinHandler(this::offerProposal, groups, replies::principal, () -> requestNs),
                new RecordBackupHandler(this::offerProposal, ingress.resources().wallClock()),
                entryClock.newHandler(this::offerProposal),
                embeddings,
                adminHandlers,
                groups.router(),
                replies);
    }

    /** Handles a frame that has passed structural validation. */
    @HotPath
    void onFrame(DirectBuffer message, int offset, int length, long nowNs) {
        header.wrap(message, offset);
        int bodyOffset = offset + MessageHeaderDecoder.ENCODED_LENGTH;
        int templateId = header.templateId();
        if (templateId == SessionConnectDecoder.TEMPLATE_ID) {
            sessions.onConnect(connect.wrapAndApplyHeader(message, offset, header), nowNs);
            return;
        }
        long sessionId = message.getLong(bodyOffset + SESSION_ID_OFFSET, ByteOrder.LITTLE_ENDIAN);
        if (!sessions.onActivity(sessionId, nowNs)) {
            counters.incrementRelease(IngressCounter.UNKNOWN_SESSION_FRAMES);
            return;
        }
        switch (templateId) {
            case SessionKeepAliveDecoder.TEMPLATE_ID -> {
                return;
            }
            case SessionCloseDecoder.TEMPLATE_ID -> {
                sessions.onClose(sessionId);
                return;
            }
            case FragmentDecoder.TEMPLATE_ID -> onFragment(sessionId, message, offset, nowNs);
            case SessionCredentialsDecoder.TEMPLATE_ID ->
                sessions.onCredentials(credentials.wrapAndApplyHeader(message, offset, header));
            default -> authenticate(templateId, sessionId, message, offset, length, nowNs);
        }
    }

    /** Passes a request or cancellation on under the identity of its caller. */
    @HotPath
    private void authenticate(
            int templateId, long sessionId, DirectBuffer message, int offset, int length, long nowNs) {
        int bodyOffset = offset + MessageHeaderDecoder.ENCODED_LENGTH;
        long correlationId = message.getLong(bodyOffset + CORRELATION_ID_OFFSET, ByteOrder.LITTLE_ENDIAN);
        long callerId = sessions.authenticateRequest(sessionId, correlationId, templateId);
        if (callerId == SessionManager.UNAUTHENTICATED) {
            replies.rejected(sessionId, correlationId, ErrorCode.AUTHENTICATION_FAILED);
            return;
        }
        if (callerId != sessionId) {
            // A frame is delivered once, and only to this thread, so it need not be copied.
            writableFrame.wrap(message);
            writableFrame.putLong(bodyOffset + SESSION_ID_OFFSET, callerId, ByteOrder.LITTLE_ENDIAN);
        }
        if (templateId == SessionCancelDecoder.TEMPLATE_ID) {
            // May overtake the read that it cancels, which the query pool allows for.
            rings.of(HostedGroups.METADATA)
                    .offerRead(HostedGroups.METADATA, callerId, 0, ReadConsistency.LOCAL, 0, message, offset, length);
        } else {
            onRequest(templateId, callerId, message, offset, length, nowNs);
        }
    }

    private void onFragment(long sessionId, DirectBuffer buffer, int offset, long nowNs) {
        assembler.onFragment(fragment.wrapAndApplyHeader(buffer, offset, header), nowNs, message -> {
            int length = message.capacity();
            ErrorCode code = FrameValidator.validate(message, 0, length);
            if (code == ErrorCode.OK && request.tryWrap(message, 0, length) && request.sessionId() == sessionId) {
                authenticate(request.operation().templateId(), sessionId, message, 0, length, nowNs);
            } else {
                replies.rejected(
                        sessionId, fragment.correlationId(), code == ErrorCode.OK ? ErrorCode.MALFORMED_MESSAGE : code);
            }
        });
    }

    /** Discards fragmented requests whose sender has stalled. */
    @HotPath
    void expireFragments(long nowNs) {
        assembler.expire(nowNs);
    }

    /** Proposes or rejects the writes whose validation has finished, sends embeddings, and returns their number. */
    @HotPath
    int pollAdmission() {
        return admission.poll() + embeddings.poll();
    }

    /**
     * Rejects an invalid frame if it is long enough to identify the session and request.
     *
     * @param code the validation error
     */
    void onInvalidFrame(DirectBuffer message, int offset, int length, int maxLength, ErrorCode code, long nowNs) {
        int bodyOffset = offset + MessageHeaderDecoder.ENCODED_LENGTH;
        if (length < MessageHeaderDecoder.ENCODED_LENGTH + 2 * Long.BYTES) {
            return;
        }
        long sessionId = message.getLong(bodyOffset + SESSION_ID_OFFSET, ByteOrder.LITTLE_ENDIAN);
        long correlationId = message.getLong(bodyOffset + CORRELATION_ID_OFFSET, ByteOrder.LITTLE_ENDIAN);
        String text = ErrorMessages.invalidFrame(code, header.wrap(message, offset), length, maxLength);
        if (sessions.onActivity(sessionId, nowNs)) {
            replies.rejected(sessionId, correlationId, code, -1, text);
        }
    }

    @HotPath
    private void onRequest(int templateId, long sessionId, DirectBuffer message, int offset, int length, long nowNs) {
        long correlationId = message.getLong(
                offset + MessageHeaderDecoder.ENCODED_LENGTH + CORRELATION_ID_OFFSET, ByteOrder.LITTLE_ENDIAN);
        requestNs = nowNs;
        boolean isKnown = request.tryWrap(message, offset, length);
        int collectionId = isKnown && request.has(RequestField.COLLECTION_ID) ? request.collectionId() : 0;
        requestMetrics.onRequest(templateId, collectionId, sessionId, correlationId, length, nowNs);
        if (!isKnown) {
            ErrorCode code =
                    sessions.allows(sessionId, templateId) ? ErrorCode.UNSUPPORTED_VERSION : ErrorCode.FORBIDDEN;
            int leader = groups.metadata().status().leaderNodeId();
            replies.rejected(sessionId, correlationId, code, leader, ErrorMessages.unknownRequest(templateId));
            return;
        }
        AdminAction action = AdminAction.covers(request.operation())
                ? AdminAction.of(request, groups.metadata().state().catalog())
                : null;
        if (action == null) {
            submit(sessionId, correlationId);
        } else {
            submitAudited(sessionId, action);
        }
    }

    /** Runs on the admission thread, which is the first to decode the operations and can therefore audit them. */
    private @Nullable CandidateScan checkUpdate(RequestView update, HostedGroup group) {
        return writes.checkOperations(update, group, operations -> {
            AdminAction deletion =
                    AdminAction.ofDeletes(update, operations, group.state().catalog());
            if (deletion != null) {
                sessions.audit(update.sessionId()).submit(deletion, () -> true);
            }
        });
    }

    private void submitAudited(long sessionId, AdminAction action) {
        sessions.audit(sessionId).submit(action, () -> submit(sessionId, action.correlationId()));
    }

    /** Passes the request on, or rejects it and returns false. */
    @HotPath
    private boolean submit(long sessionId, long correlationId) {
        int templateId = request.operation().templateId();
        // Precedes the access rules, so that a caller without the role learns nothing about the groups.
        if (!sessions.allows(sessionId, templateId)) {
            replies.rejected(sessionId, correlationId, ErrorCode.FORBIDDEN, -1, ErrorMessages.forbidden(templateId));
            return false;
        }
        int length = request.length();
        if (FrameValidator.hasUnknownFields(request.buffer(), request.offset(), length)) {
            header.wrap(request.buffer(), request.offset());
            String text = ErrorMessages.invalidFrame(ErrorCode.UNSUPPORTED_VERSION, header, length, length);
            replies.rejected(sessionId, correlationId, ErrorCode.UNSUPPORTED_VERSION, -1, text);
            return false;
        }
        int groupId = groupResolver.groupOf(request);
        HostedGroup group = groups.get(groupId);
        ErrorCode code;
        if (group == null) {
            code = groupId == GroupResolver.AMBIGUOUS ? ErrorCode.NOT_OWNER : rejectMissingReplica(groupId);
        } else {
            code = dispatch(group);
        }
        if (request.operation().routing().isSharded()) {
            countLookup(code);
        }
        if (code != ErrorCode.OK) {
            replies.rejected(request, code, group == null ? -1 : group.status().leaderNodeId());
        }
        return code == ErrorCode.OK;
    }

    /** Counts the result of routing a sharded request, and ignores errors that are unrelated to routing. */
    @HotPath
    private void countLookup(ErrorCode code) {
        switch (code) {
            case OK -> counters.incrementRelease(IngressCounter.LOOKUPS_LOCAL);
            case NOT_LEADER -> counters.incrementRelease(IngressCounter.LOOKUPS_NOT_LEADER);
            case NOT_OWNER -> counters.incrementRelease(IngressCounter.LOOKUPS_NOT_OWNER);
            case MIGRATING -> counters.incrementRelease(IngressCounter.LOOKUPS_MIGRATING);
            default -> {}
        }
    }

    private ErrorCode rejectMissingReplica(int groupId) {
        return request.reject(
                ErrorCode.NOT_LEADER,
                "this node has no replica of group " + groupId + "; use one of its members, "
                        + groups.members(groupId));
    }

    @HotPath
    private ErrorCode dispatch(HostedGroup group) {
        Operation operation = request.operation();
        boolean isSharded = operation.routing().isSharded();
        if (isSharded && group.groupId() == HostedGroups.METADATA) {
            return ErrorCode.NOT_OWNER;
        }
        boolean accessesData = isSharded || operation.routing() == Operation.Routing.DATA_GROUP;
        if (accessesData && !groups.mayServe(group)) {
            // This node is not a member of the group, so its local replica is stale or empty.
            return ErrorCode.NOT_LEADER;
        }
        if (group.isQuarantined() && operation != Operation.STATUS) {
            return groups.rejectQuarantined(request, group);
        }
        ErrorCode code =
                operation.kind() == Operation.Kind.WRITE ? writes.check(request, group, requestNs) : checkAccess(group);
        if (code != ErrorCode.OK) {
            return code;
        }
        return switch (operation.kind()) {
            case WRITE -> group.groupId() == HostedGroups.METADATA ? submitAfterTrial(group) : submitWrite(group);
            case READ -> submitRead(group);
            case INLINE -> {
                if (accessesData) {
                    counters.incrementRelease(IngressCounter.READS);
                }
                ErrorCode result = inlineHandlers.get(operation).execute(request, group);
                yield result == ErrorCode.BACK_PRESSURE && operation.routing() == Operation.Routing.METADATA
                        ? BackPressure.CLUSTER_CHANGE.reject(request)
                        : result;
            }
        };
    }

    @HotPath
    private ErrorCode submitWrite(HostedGroup group) {
        return admission.offer(request, group) ? ErrorCode.OK : ErrorCode.BACK_PRESSURE;
    }

    /** The removals precede the request in the log, so that apply finds no need to remove anything else. */
    private ErrorCode submitAfterTrial(HostedGroup group) {
        if (request.operation() == Operation.CREATE_COLLECTION && awaitsActivation(group)) {
            return BackPressure.CLUSTER_CHANGE.reject(request);
        }
        Principal caller = replies.principal(request.sessionId());
        boolean isDrained = group.appliedIndex().getAsLong() >= group.status().lastIndex();
        try {
            for (CollectionDescriptor old :
                    group.state().catalogTrials().run(caller, request, group.state(), isDrained, requestNs)) {
                if (!DroppedCollectionReaper.proposeRemoval(Proposer.into(rings), old)) {
                    return ErrorCode.BACK_PRESSURE;
                }
                sessions.audit(request.sessionId()).onEviction(old.name());
            }
        } catch (GrapeException rejection) {
            return request.reject(rejection);
        }
        return submitWrite(group);
    }

    /** A collection keeps the defaults of the feature version that created it, and a new cluster starts at the oldest. */
    private boolean awaitsActivation(HostedGroup metadata) {
        if (!metadata.status().isLeader() || metadata.state().featureVersion() == cluster.maxFeatureVersion()) {
            return false;
        }
        if (activationDeadlineNs.isEmpty()) {
            activationDeadlineNs = OptionalLong.of(requestNs + MAX_ACTIVATION_WAIT_NS);
        }
        return requestNs - activationDeadlineNs.getAsLong() < 0;
    }

    @HotPath
    private ErrorCode checkAccess(HostedGroup group) {
        ErrorCode code = access.authorize(replies.principal(request.sessionId()), request, group);
        if (code == ErrorCode.STALE_CATALOG) {
            sessions.audit(request.sessionId()).onConcealedDenial(request);
        }
        return code;
    }

    private final class ScanHost implements ScanQueue.Host {
        private final ClientPressure pressure;

        ScanHost(ClientPressure pressure) {
            this.pressure = pressure;
        }

        /** A hold may have begun while the write was in a queue. */
        @Override
        @HotPath
        public boolean propose(RequestView write, HostedGroup group) {
            return WriteAdmission.checkBackupHold(write, group) == ErrorCode.OK && offerProposal(write, group);
        }

        @Override
        public ErrorCode recheck(RequestView write, HostedGroup group) {
            return writes.recheckStorage(write, group);
        }

        @Override
        public boolean hasUnorderedWrites(long sessionId) {
            return sessions.hasUnorderedWrites(sessionId);
        }

        @Override
        public boolean shouldYield() {
            return pressure.shouldYield();
        }
    }

    @HotPath
    private boolean offerProposal(RequestView write, HostedGroup group) {
        entryClock.stamp(write, group);
        return rings.of(group.groupId())
                .offerProposal(
                        group.groupId(),
                        write.sessionId(),
                        write.correlationId(),
                        write.buffer(),
                        write.offset(),
                        write.length());
    }

    @HotPath
    private ErrorCode submitRead(HostedGroup group) {
        if (!request.has(RequestField.CONSISTENCY)) {
            return offerRead(group, ReadConsistency.LOCAL, 0);
        }
        int consistency;
        switch (request.consistency()) {
            case LINEARIZABLE -> consistency = ReadConsistency.LINEARIZABLE;
            case AT_LEAST_POSITION -> consistency = ReadConsistency.AT_LEAST_INDEX;
            case LOCAL -> consistency = ReadConsistency.LOCAL;
            default -> {
                return ErrorCode.MALFORMED_MESSAGE;
            }
        }
        counters.incrementRelease(IngressCounter.READS);
        return offerRead(group, consistency, request.minPosition());
    }

    @HotPath
    private ErrorCode offerRead(HostedGroup group, int consistency, long minPosition) {
        boolean accepted = rings.of(group.groupId())
                .offerRead(
                        group.groupId(),
                        request.sessionId(),
                        request.correlationId(),
                        consistency,
                        minPosition,
                        request.buffer(),
                        request.offset(),
                        request.length());
        return accepted ? ErrorCode.OK : ErrorCode.BACK_PRESSURE;
    }
}
