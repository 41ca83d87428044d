package io.grape.raft.core;

import io.grape.codecs.sbe.AppendEntriesEncoder;
import io.grape.codecs.sbe.AppendOutcome;
import io.grape.codecs.sbe.AppendReplyEncoder;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.IdentityExchangeEncoder;
import io.grape.codecs.sbe.IdentityVerdict;
import io.grape.codecs.sbe.InstallSnapshotDecoder;
import io.grape.codecs.sbe.InstallSnapshotEncoder;
import io.grape.codecs.sbe.InstallSnapshotReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.ReadIndexRequestEncoder;
import io.grape.codecs.sbe.ReadIndexResponseEncoder;
import io.grape.codecs.sbe.TimeoutNowEncoder;
import io.grape.codecs.sbe.VoteReplyEncoder;
import io.grape.codecs.sbe.VoteRequestEncoder;
import io.grape.platform.HotPath;
import io.grape.raft.core.progress.Progress;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Encodes this replica's outgoing messages into the lists of a {@link RaftOutput}. Contains no protocol logic. Not
 * thread-safe.
 */
final class RaftPublisher {
    private static final int HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH;
    private static final int APPEND_FIXED_LENGTH = HEADER_LENGTH
            + AppendEntriesEncoder.BLOCK_LENGTH
            + AppendEntriesEncoder.EntriesEncoder.sbeHeaderSize()
            + AppendEntriesEncoder.payloadsHeaderLength();

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final VoteRequestEncoder voteRequest = new VoteRequestEncoder();
    private final VoteReplyEncoder voteReply = new VoteReplyEncoder();
    private final AppendEntriesEncoder append = new AppendEntriesEncoder();
    private final AppendReplyEncoder appendReply = new AppendReplyEncoder();
    private final ReadIndexRequestEncoder readIndexRequest = new ReadIndexRequestEncoder();
    private final ReadIndexResponseEncoder readIndexResponse = new ReadIndexResponseEncoder();
    private final TimeoutNowEncoder timeoutNow = new TimeoutNowEncoder();
    private final InstallSnapshotEncoder installSnapshot = new InstallSnapshotEncoder();
    private final InstallSnapshotReplyEncoder installReply = new InstallSnapshotReplyEncoder();
    private final IdentityExchangeEncoder identityExchange = new IdentityExchangeEncoder();
    private final RaftState state;

    RaftPublisher(RaftState state) {
        this.state = state;
    }

    void voteRequest(MessageList list, int nodeId, long electionTerm, boolean preVote, boolean transfer) {
        int offset = list.claim(HEADER_LENGTH + VoteRequestEncoder.BLOCK_LENGTH);
        voteRequest
                .wrapAndApplyHeader(list.writeBuffer(), offset, header)
                .groupId(state.config.groupId())
                .sourceNodeId(state.config.nodeId())
                .incarnation(state.config.incarnation())
                .storageId(state.config.storageId())
                .term(electionTerm)
                .lastLogIndex(state.log.lastIndex())
                .lastLogTerm(state.lastTerm())
                .preVote(preVote ? BooleanType.TRUE : BooleanType.FALSE)
                .leadershipTransfer(transfer ? BooleanType.TRUE : BooleanType.FALSE);
        commit(list, offset, nodeId, HEADER_LENGTH + VoteRequestEncoder.BLOCK_LENGTH);
    }

    void voteReply(MessageList list, int nodeId, long replyTerm, boolean granted, boolean preVote) {
        int offset = list.claim(HEADER_LENGTH + VoteReplyEncoder.BLOCK_LENGTH);
        voteReply
                .wrapAndApplyHeader(list.writeBuffer(), offset, header)
                .groupId(state.config.groupId())
                .sourceNodeId(state.config.nodeId())
                .incarnation(state.config.incarnation())
                .storageId(state.config.storageId())
                .term(replyTerm)
                .granted(granted ? BooleanType.TRUE : BooleanType.FALSE)
                .preVote(preVote ? BooleanType.TRUE : BooleanType.FALSE);
        commit(list, offset, nodeId, HEADER_LENGTH + VoteReplyEncoder.BLOCK_LENGTH);
    }

    /**
     * Encodes {@code count} entries starting at {@code prevLogIndex + 1}, copying the payloads directly from the log.
     *
     * @param payloadBytes sum of the entries' payload lengths
     */
    @HotPath
    void append(MessageList list, int nodeId, long prevLogIndex, int count, int payloadBytes, long requestId) {
        RaftLog log = state.log;
        int entryBlockLength = AppendEntriesEncoder.EntriesEncoder.sbeBlockLength();
        int length = APPEND_FIXED_LENGTH + entryBlockLength * count + payloadBytes;
        int offset = list.claim(length);
        AppendEntriesEncoder.EntriesEncoder entries = append.wrapAndApplyHeader(list.writeBuffer(), offset, header)
                .groupId(state.config.groupId())
                .sourceNodeId(state.config.nodeId())
                .incarnation(state.config.incarnation())
                .storageId(state.config.storageId())
                .term(state.term)
                .prevLogIndex(prevLogIndex)
                .prevLogTerm(log.termAt(prevLogIndex))
                .leaderCommit(state.commitIndex)
                .replicatedIndex(state.updateReplicatedIndex())
                .requestId(requestId)
                .readId(state.reads.currentRound())
                .entriesCount(count);
        for (int i = 1; i <= count; i++) {
            long index = prevLogIndex + i;
            entries.next()
                    .term(log.termAt(index))
                    .entryType(EntryType.get(log.entryTypeAt(index)))
                    .length(log.payloadLengthAt(index));
        }
        int position = append.limit();
        list.writeBuffer().putInt(position, payloadBytes, ByteOrder.LITTLE_ENDIAN);
        position += AppendEntriesEncoder.payloadsHeaderLength();
        for (int i = 1; i <= count; i++) {
            position += log.copyPayload(prevLogIndex + i, list.writeBuffer(), position);
        }
        commit(list, offset, nodeId, length);
    }

    @HotPath
    void appendAccepted(MessageList list, int nodeId, long matchIndex, long requestId, long readId) {
        reply(list, nodeId, AppendOutcome.ACCEPTED, matchIndex, requestId, readId, RaftLog.NULL_TERM, 0);
    }

    @HotPath
    void appendConflict(MessageList list, int nodeId, long requestId, long readId, long hintTerm, long hintIndex) {
        reply(list, nodeId, AppendOutcome.CONFLICT, 0, requestId, readId, hintTerm, hintIndex);
    }

    void staleTerm(MessageList list, int nodeId, long requestId) {
        reply(list, nodeId, AppendOutcome.STALE_TERM, 0, requestId, 0, RaftLog.NULL_TERM, 0);
    }

    @HotPath
    private void reply(
            MessageList list,
            int nodeId,
            AppendOutcome outcome,
            long matchIndex,
            long requestId,
            long readId,
            long hintTerm,
            long hintIndex) {
        int offset = list.claim(HEADER_LENGTH + AppendReplyEncoder.BLOCK_LENGTH);
        appendReply
                .wrapAndApplyHeader(list.writeBuffer(), offset, header)
                .groupId(state.config.groupId())
                .sourceNodeId(state.config.nodeId())
                .incarnation(state.config.incarnation())
                .storageId(state.config.storageId())
                .term(state.term)
                .outcome(outcome)
                .matchIndex(matchIndex)
                .requestId(requestId)
                .readId(readId)
                .hintTerm(hintTerm)
                .hintIndex(hintIndex)
                .mayHaveLostEntries(state.mayHaveLostEntries() ? 1 : 0)
                .isBehind(state.applyLag.isBehind() ? 1 : 0)
                .promiseNs(state.config.timing().promiseNs())
                .isUnderRepair(state.log.isUnderRepair() ? 1 : 0);
        commit(list, offset, nodeId, HEADER_LENGTH + AppendReplyEncoder.BLOCK_LENGTH);
    }

    void identityExchange(
            MessageList list, int nodeId, IdentityVerdict verdict, long subjectStorageId, long subjectIncarnation) {
        int offset = list.claim(HEADER_LENGTH + IdentityExchangeEncoder.BLOCK_LENGTH);
        identityExchange
                .wrapAndApplyHeader(list.writeBuffer(), offset, header)
                .groupId(state.config.groupId())
                .sourceNodeId(state.config.nodeId())
                .incarnation(state.config.incarnation())
                .storageId(state.config.storageId())
                .verdict(verdict)
                .subjectStorageId(subjectStorageId)
                .subjectIncarnation(subjectIncarnation);
        commit(list, offset, nodeId, HEADER_LENGTH + IdentityExchangeEncoder.BLOCK_LENGTH);
    }

    @HotPath
    void readIndexRequest(MessageList list, int nodeId, long requestId) {
        int offset = list.claim(HEADER_LENGTH + ReadIndexRequestEncoder.BLOCK_LENGTH);
        readIndexRequest
                .wrapAndApplyHeader(list.writeBuffer(), offset, header)
                .groupId(state.config.groupId())
                .sourceNodeId(state.config.nodeId())
                .incarnation(state.config.incarnation())
                .storageId(state.config.storageId())
                .requestId(requestId)
                .term(state.term)
                .commitIndex(state.commitIndex);
        commit(list, offset, nodeId, HEADER_LENGTH + ReadIndexRequestEncoder.BLOCK_LENGTH);
    }

    @HotPath
    void readIndexResponse(MessageList list, int nodeId, long requestId, long readIndex) {
        int offset = list.claim(HEADER_LENGTH + ReadIndexResponseEncoder.BLOCK_LENGTH);
        readIndexResponse
                .wrapAndApplyHeader(list.writeBuffer(), offset, header)
                .groupId(state.config.groupId())
                .sourceNodeId(state.config.nodeId())
                .incarnation(state.config.incarnation())
                .storageId(state.config.storageId())
                .requestId(requestId)
                .readIndex(readIndex);
        commit(list, offset, nodeId, HEADER_LENGTH + ReadIndexResponseEncoder.BLOCK_LENGTH);
    }

    void timeoutNow(MessageList list, int nodeId) {
        int offset = list.claim(HEADER_LENGTH + TimeoutNowEncoder.BLOCK_LENGTH);
        timeoutNow
                .wrapAndApplyHeader(list.writeBuffer(), offset, header)
                .groupId(state.config.groupId())
                .sourceNodeId(state.config.nodeId())
                .incarnation(state.config.incarnation())
                .storageId(state.config.storageId())
                .term(state.term);
        commit(list, offset, nodeId, HEADER_LENGTH + TimeoutNowEncoder.BLOCK_LENGTH);
    }

    /** Encodes the peer's next chunk of the latest snapshot, copying it directly from the snapshot store. */
    void snapshotChunk(MessageList list, Progress peer, DirectBuffer configuration, int maxChunkBytes, long nowNs) {
        int offset = list.claim(HEADER_LENGTH
                + InstallSnapshotEncoder.BLOCK_LENGTH
                + 2 * InstallSnapshotEncoder.chunkHeaderLength()
                + configuration.capacity()
                + maxChunkBytes);
        installSnapshot
                .wrapAndApplyHeader(list.writeBuffer(), offset, header)
                .groupId(state.config.groupId())
                .sourceNodeId(state.config.nodeId())
                .incarnation(state.config.incarnation())
                .storageId(state.config.storageId())
                .term(state.term)
                .readId(state.reads.currentRound())
                .snapshotIndex(peer.snapshotIndex())
                .snapshotTerm(state.snapshots.term())
                .totalLength(state.snapshots.length())
                .chunkOffset(peer.snapshotOffset())
                .putConfiguration(configuration, 0, configuration.capacity());
        int position = installSnapshot.limit();
        int bytes = state.snapshots.read(
                peer.snapshotIndex(),
                peer.snapshotOffset(),
                list.writeBuffer(),
                position + InstallSnapshotEncoder.chunkHeaderLength(),
                maxChunkBytes);
        installSnapshot.requestId(peer.sentChunk(bytes, nowNs));
        list.writeBuffer().putInt(position, bytes, ByteOrder.LITTLE_ENDIAN);
        commit(list, offset, peer.nodeId(), position + InstallSnapshotEncoder.chunkHeaderLength() + bytes - offset);
    }

    void snapshotReply(MessageList list, InstallSnapshotDecoder chunk, long nextOffset, boolean installed) {
        int offset = list.claim(HEADER_LENGTH + InstallSnapshotReplyEncoder.BLOCK_LENGTH);
        installReply
                .wrapAndApplyHeader(list.writeBuffer(), offset, header)
                .groupId(state.config.groupId())
                .sourceNodeId(state.config.nodeId())
                .incarnation(state.config.incarnation())
                .storageId(state.config.storageId())
                .term(state.term)
                .requestId(chunk.requestId())
                .readId(chunk.readId())
                .snapshotIndex(chunk.snapshotIndex())
                .nextOffset(nextOffset)
                .installed(installed ? BooleanType.TRUE : BooleanType.FALSE);
        commit(list, offset, chunk.sourceNodeId(), HEADER_LENGTH + InstallSnapshotReplyEncoder.BLOCK_LENGTH);
    }

    @HotPath
    private void commit(MessageList list, int offset, int nodeId, int length) {
        list.commit(nodeId, length);
        state.trace.sent(nodeId, list.writeBuffer(), offset, length);
    }
}
