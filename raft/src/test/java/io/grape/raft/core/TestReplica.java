package io.grape.raft.core;

import io.grape.codecs.sbe.AppendEntriesEncoder;
import io.grape.codecs.sbe.AppendOutcome;
import io.grape.codecs.sbe.AppendReplyEncoder;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.HeartbeatState;
import io.grape.codecs.sbe.IdentityExchangeEncoder;
import io.grape.codecs.sbe.IdentityVerdict;
import io.grape.codecs.sbe.InstallSnapshotEncoder;
import io.grape.codecs.sbe.InstallSnapshotReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.ReadIndexRequestEncoder;
import io.grape.codecs.sbe.ReadIndexResponseEncoder;
import io.grape.codecs.sbe.TimeoutNowEncoder;
import io.grape.codecs.sbe.VoteReplyEncoder;
import io.grape.codecs.sbe.VoteRequestEncoder;
import io.grape.raft.core.liveness.HeartbeatAdapter;
import io.grape.raft.core.liveness.HeartbeatBatch;
import io.grape.raft.core.liveness.HeartbeatPublisher;
import io.grape.raft.core.membership.ConfigurationCodec;
import io.grape.raft.core.membership.Membership;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A test harness for node 0 of group 7, where the test acts as all other nodes. Each delivered message or tick is one
 * batch.
 */
final class TestReplica {
    static final long MS = SimCluster.MS;
    static final int GROUP = 7;

    final MemoryLog log = new MemoryLog();
    final RaftOutput out;
    final Map<Integer, Long> backlogBytes = new HashMap<>();
    final List<String> confirmedReads = new ArrayList<>();
    final List<Long> failedReads = new ArrayList<>();
    private List<String> sentHeartbeats = new ArrayList<>();
    private List<String> sentResponses = new ArrayList<>();
    private final HeartbeatAdapter heartbeatAdapter = new HeartbeatAdapter();
    final MemorySnapshots snapshots = new MemorySnapshots();
    final RaftConfig config;
    final RaftRules rules;
    RaftGroup group;
    long nowNs;
    int groupId = GROUP;
    long incarnation = 1;
    long storageId;
    int mayHaveLostEntries;

    int isUnderRepair;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[64 * 1024]);

    TestReplica(int size) {
        this(size, RaftRules.PAPER);
    }

    TestReplica(int size, RaftRules rules) {
        this(configOf(size, SimCluster.TIMING), rules);
    }

    TestReplica(RaftConfig config) {
        this(config, RaftRules.PAPER);
    }

    TestReplica(RaftConfig config, RaftRules rules) {
        this(config, rules, false);
    }

    /** @param coalesceHeartbeats whether heartbeats are coalesced instead of being sent as empty appends */
    TestReplica(RaftConfig config, RaftRules rules, boolean coalesceHeartbeats) {
        this.out = new RaftOutput(coalesceHeartbeats, nodeId -> backlogBytes.getOrDefault(nodeId, 0L));
        this.config = config;
        this.rules = rules;
        group = new RaftGroup(config, log, snapshots, HardState.NEW, 0, RaftTrace.NONE, rules);
    }

    static RaftConfig configOf(int size, RaftTiming timing) {
        return new RaftConfig(
                GROUP,
                0,
                IntStream.range(0, size).boxed().toList(),
                timing,
                SimCluster.LIMITS,
                42,
                TestGroups.untracked(1));
    }

    /** Fills the log with durable entries of the given terms and restarts with the given hard state. */
    TestReplica withLog(HardState hardState, long... terms) {
        for (int i = 0; i < terms.length; i++) {
            log.append(i + 1, terms[i], (short) 1, new UnsafeBuffer(new byte[8]), 0, 8);
        }
        log.hardState(hardState.term(), hardState.votedFor(), hardState.commitIndex());
        log.sync(log.stagedCount());
        group = new RaftGroup(config, log, snapshots, hardState, nowNs, RaftTrace.NONE, rules);
        return this;
    }

    /** Simulates a crash and restarts from the durable state. */
    void restart() {
        log.crash(0);
        group = new RaftGroup(config, log, snapshots, log.recovered(), nowNs, RaftTrace.NONE, rules);
    }

    /** Makes this replica the leader of the next term, with its vote and no-op durable. */
    TestReplica becomeLeader() {
        awaitElection();
        int size = config.members().size();
        for (int i = 1; i < size; i++) {
            voteReply(i, group.term() + 1, true, true);
        }
        sync();
        for (int i = 1; i < size; i++) {
            voteReply(i, group.term(), true, false);
        }
        sync();
        return this;
    }

    /** Advances time until the replica campaigns. */
    List<SentMessage> awaitElection() {
        for (int i = 0; i < 1_000; i++) {
            List<SentMessage> sent = tick(5 * MS);
            if (group.role() != Role.FOLLOWER) {
                return sent;
            }
        }
        throw new IllegalStateException("no election within 5 s");
    }

    List<SentMessage> tick(long elapsedNs) {
        nowNs += elapsedNs;
        group.tick(nowNs, out);
        return endBatch();
    }

    /** Makes all staged writes durable and notifies the replica. */
    List<SentMessage> sync() {
        log.sync(log.stagedCount());
        group.onDurable(log.termAt(log.lastIndex()), log.lastIndex(), nowNs, out);
        group.onTermDurable(group.term(), nowNs, out);
        return endBatch();
    }

    long propose(int length) {
        long index = group.propose((short) 1, new UnsafeBuffer(new byte[length]), 0, length, nowNs, out);
        return index;
    }

    List<SentMessage> endBatch() {
        group.endOfBatch(nowNs, out);
        List<SentMessage> sent = SentMessage.of(out);
        HeartbeatBatch list = out.heartbeats();
        for (int i = 0; i < list.count(); i++) {
            sentHeartbeats.add(
                    "to " + list.nodeId(i) + " term " + list.term(i) + " " + list.index(i) + "@" + list.indexTerm(i)
                            + " request " + list.requestId(i) + " read " + list.readId(i) + stateSuffix(list.state(i)));
        }
        list = out.heartbeatResponses();
        for (int i = 0; i < list.count(); i++) {
            sentResponses.add("to " + list.nodeId(i) + " term " + list.term(i) + " request " + list.requestId(i)
                    + " read " + list.readId(i) + stateSuffix(list.state(i)));
        }
        for (int i = 0; i < out.reads().confirmedCount(); i++) {
            confirmedReads.add(
                    out.reads().confirmedToken(i) + " at " + out.reads().confirmedIndex(i));
        }
        for (int i = 0; i < out.reads().failedCount(); i++) {
            failedReads.add(out.reads().failedToken(i));
        }
        out.clear();
        return sent;
    }

    private static String stateSuffix(short state) {
        return state == HeartbeatState.AWAKE.value() ? "" : " " + HeartbeatState.get(state);
    }

    /** Returns the coalesced heartbeats sent since the last call. */
    List<String> drainHeartbeats() {
        List<String> drained = sentHeartbeats;
        sentHeartbeats = new ArrayList<>();
        return drained;
    }

    /** Returns the heartbeat responses sent since the last call. */
    List<String> drainResponses() {
        List<String> drained = sentResponses;
        sentResponses = new ArrayList<>();
        return drained;
    }

    /** Delivers a coalesced heartbeat. */
    List<SentMessage> heartbeat(int source, long term, long index, long indexTerm, long requestId, long readId) {
        return heartbeat(source, term, index, indexTerm, requestId, readId, HeartbeatState.AWAKE);
    }

    List<SentMessage> heartbeat(
            int source, long term, long index, long indexTerm, long requestId, long readId, HeartbeatState state) {
        HeartbeatBatch list = new HeartbeatBatch();
        list.add(config.nodeId(), groupId, term, index, indexTerm, requestId, readId, state.value());
        new HeartbeatPublisher(source, incarnation, storageId)
                .sendHeartbeats(list, config.nodeId(), false, this::stepFrame);
        return endBatch();
    }

    /** Delivers a coalesced heartbeat response. */
    List<SentMessage> heartbeatResponse(int source, long term, long requestId, long readId) {
        return heartbeatResponse(source, term, requestId, readId, HeartbeatState.AWAKE);
    }

    List<SentMessage> heartbeatResponse(int source, long term, long requestId, long readId, HeartbeatState state) {
        HeartbeatBatch list = new HeartbeatBatch();
        list.add(config.nodeId(), groupId, term, 0, 0, requestId, readId, state.value());
        new HeartbeatPublisher(source, incarnation, storageId)
                .sendResponses(list, config.nodeId(), false, this::stepFrame);
        return endBatch();
    }

    private void stepFrame(int nodeId, DirectBuffer frame, int offset, int length) {
        if (heartbeatAdapter.wrap(frame, offset, length) == HeartbeatAdapter.MALFORMED) {
            throw new AssertionError("malformed heartbeat frame");
        }
        while (heartbeatAdapter.next()) {
            group.step(heartbeatAdapter, nowNs, out);
        }
    }

    List<SentMessage> voteRequest(
            int source, long term, long lastIndex, long lastTerm, boolean preVote, boolean transfer) {
        new VoteRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .groupId(groupId)
                .sourceNodeId(source)
                .incarnation(incarnation)
                .storageId(storageId)
                .term(term)
                .lastLogIndex(lastIndex)
                .lastLogTerm(lastTerm)
                .preVote(preVote ? BooleanType.TRUE : BooleanType.FALSE)
                .leadershipTransfer(transfer ? BooleanType.TRUE : BooleanType.FALSE);
        return step(MessageHeaderEncoder.ENCODED_LENGTH + VoteRequestEncoder.BLOCK_LENGTH);
    }

    List<SentMessage> voteReply(int source, long term, boolean granted, boolean preVote) {
        new VoteReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .groupId(groupId)
                .sourceNodeId(source)
                .incarnation(incarnation)
                .storageId(storageId)
                .term(term)
                .granted(granted ? BooleanType.TRUE : BooleanType.FALSE)
                .preVote(preVote ? BooleanType.TRUE : BooleanType.FALSE);
        return step(MessageHeaderEncoder.ENCODED_LENGTH + VoteReplyEncoder.BLOCK_LENGTH);
    }

    /** Delivers an AppendEntries request with one entry for each of the given terms. */
    List<SentMessage> append(int source, long term, long prevLogIndex, long prevLogTerm, long commit, long... terms) {
        return step(encodeAppend(source, term, prevLogIndex, prevLogTerm, commit, terms));
    }

    int encodeAppend(int source, long term, long prevLogIndex, long prevLogTerm, long commit, long... terms) {
        AppendEntriesEncoder append = new AppendEntriesEncoder().wrapAndApplyHeader(buffer, 0, header);
        append.groupId(groupId)
                .sourceNodeId(source)
                .incarnation(incarnation)
                .storageId(storageId)
                .term(term)
                .prevLogIndex(prevLogIndex)
                .prevLogTerm(prevLogTerm)
                .leaderCommit(commit)
                .requestId(1)
                .readId(0);
        AppendEntriesEncoder.EntriesEncoder entries = append.entriesCount(terms.length);
        for (long entryTerm : terms) {
            entries.next().term(entryTerm).entryType(EntryType.COMMAND).length(8);
        }
        append.putPayloads(new byte[8 * terms.length], 0, 8 * terms.length);
        return append.limit();
    }

    List<SentMessage> identityExchange(
            int source, IdentityVerdict verdict, long subjectStorageId, long subjectIncarnation) {
        new IdentityExchangeEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .groupId(groupId)
                .sourceNodeId(source)
                .incarnation(incarnation)
                .storageId(storageId)
                .verdict(verdict)
                .subjectStorageId(subjectStorageId)
                .subjectIncarnation(subjectIncarnation);
        return step(MessageHeaderEncoder.ENCODED_LENGTH + IdentityExchangeEncoder.BLOCK_LENGTH);
    }

    List<SentMessage> readRequest(int source, long term, long requestId, long commitIndex) {
        return step(new ReadIndexRequestEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .groupId(groupId)
                .sourceNodeId(source)
                .incarnation(incarnation)
                .storageId(storageId)
                .term(term)
                .requestId(requestId)
                .commitIndex(commitIndex)
                .limit());
    }

    List<SentMessage> readResponse(int source, long requestId, long readIndex) {
        return step(new ReadIndexResponseEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .groupId(groupId)
                .sourceNodeId(source)
                .incarnation(incarnation)
                .storageId(storageId)
                .requestId(requestId)
                .readIndex(readIndex)
                .limit());
    }

    List<SentMessage> timeoutNow(int source, long term) {
        new TimeoutNowEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .groupId(groupId)
                .sourceNodeId(source)
                .incarnation(incarnation)
                .storageId(storageId)
                .term(term);
        return step(MessageHeaderEncoder.ENCODED_LENGTH + TimeoutNowEncoder.BLOCK_LENGTH);
    }

    /** Delivers one chunk of a snapshot of {@code totalLength} bytes. */
    List<SentMessage> chunk(int source, long term, long index, long indexTerm, int totalLength, int from, int length) {
        InstallSnapshotEncoder chunk = new InstallSnapshotEncoder().wrapAndApplyHeader(buffer, 0, header);
        chunk.groupId(groupId)
                .sourceNodeId(source)
                .incarnation(incarnation)
                .storageId(storageId)
                .term(term)
                .requestId(1)
                .readId(0)
                .snapshotIndex(index)
                .snapshotTerm(indexTerm)
                .totalLength(totalLength)
                .chunkOffset(from);
        DirectBuffer members = ConfigurationCodec.encode(Membership.ofVoters(List.of(0, 1, 2)));
        chunk.putConfiguration(members, 0, members.capacity()).putChunk(new byte[length], 0, length);
        return step(chunk.limit());
    }

    /** Delivers the response to a non-final snapshot chunk. */
    List<SentMessage> chunkStored(SentMessage.Chunk request, long nextOffset) {
        InstallSnapshotReplyEncoder reply = new InstallSnapshotReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .groupId(groupId)
                .sourceNodeId(request.to())
                .incarnation(incarnation)
                .storageId(storageId)
                .term(group.term())
                .requestId(request.requestId())
                .readId(0)
                .snapshotIndex(request.snapshotIndex())
                .nextOffset(nextOffset)
                .installed(BooleanType.FALSE);
        return step(reply.limit());
    }

    /** Delivers an AppendEntries request with one configuration entry. */
    List<SentMessage> appendConfiguration(
            int source, long term, long prevLogIndex, long prevLogTerm, Membership membership) {
        DirectBuffer payload = ConfigurationCodec.encode(membership);
        AppendEntriesEncoder append = new AppendEntriesEncoder().wrapAndApplyHeader(buffer, 0, header);
        append.groupId(groupId)
                .sourceNodeId(source)
                .incarnation(incarnation)
                .storageId(storageId)
                .term(term)
                .prevLogIndex(prevLogIndex)
                .prevLogTerm(prevLogTerm)
                .leaderCommit(0)
                .requestId(1)
                .readId(0);
        append.entriesCount(1)
                .next()
                .term(term)
                .entryType(EntryType.CONFIGURATION)
                .length(payload.capacity());
        append.putPayloads(payload, 0, payload.capacity());
        return step(append.limit());
    }

    UnsafeBuffer buffer() {
        return buffer;
    }

    List<SentMessage> appendAccepted(int source, long matchIndex, long requestId) {
        return reply(source, group.term(), AppendOutcome.ACCEPTED, matchIndex, requestId, 0, -1, 0);
    }

    List<SentMessage> appendConflict(int source, long requestId, long hintTerm, long hintIndex) {
        return reply(source, group.term(), AppendOutcome.CONFLICT, 0, requestId, 0, hintTerm, hintIndex);
    }

    List<SentMessage> reply(
            int source,
            long term,
            AppendOutcome outcome,
            long matchIndex,
            long requestId,
            long readId,
            long hintTerm,
            long hintIndex) {
        new AppendReplyEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .groupId(groupId)
                .sourceNodeId(source)
                .incarnation(incarnation)
                .storageId(storageId)
                .term(term)
                .outcome(outcome)
                .matchIndex(matchIndex)
                .requestId(requestId)
                .readId(readId)
                .hintTerm(hintTerm)
                .hintIndex(hintIndex)
                .mayHaveLostEntries(mayHaveLostEntries)
                .promiseNs(config.timing().promiseNs())
                .isUnderRepair(isUnderRepair);
        return step(MessageHeaderEncoder.ENCODED_LENGTH + AppendReplyEncoder.BLOCK_LENGTH);
    }

    List<SentMessage> step(int length) {
        group.step(buffer, 0, length, nowNs, out);
        return endBatch();
    }

    static <T extends SentMessage> List<T> ofType(List<SentMessage> sent, Class<T> type) {
        return sent.stream().filter(type::isInstance).map(type::cast).toList();
    }

    static <T extends SentMessage> T single(List<SentMessage> sent, Class<T> type) {
        List<T> matches = ofType(sent, type);
        if (matches.size() != 1) {
            throw new AssertionError("expected one " + type.getSimpleName() + " in " + sent);
        }
        return matches.getFirst();
    }

    static <T extends SentMessage> T singleTo(List<SentMessage> sent, int nodeId, Class<T> type) {
        return single(sent.stream().filter(s -> s.to() == nodeId).toList(), type);
    }
}
