package io.grape.raft.core;

import io.grape.codecs.sbe.AppendEntriesDecoder;
import io.grape.codecs.sbe.AppendReplyDecoder;
import io.grape.codecs.sbe.IdentityExchangeDecoder;
import io.grape.codecs.sbe.IdentityVerdict;
import io.grape.codecs.sbe.InstallSnapshotDecoder;
import io.grape.codecs.sbe.InstallSnapshotReplyDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.ReadIndexRequestDecoder;
import io.grape.codecs.sbe.ReadIndexResponseDecoder;
import io.grape.codecs.sbe.TimeoutNowDecoder;
import io.grape.codecs.sbe.VoteReplyDecoder;
import io.grape.codecs.sbe.VoteRequestDecoder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/** A message that a replica sent, decoded for assertions. */
sealed interface SentMessage {
    int to();

    boolean onceDurable();

    record VoteRequest(
            int to,
            boolean onceDurable,
            long term,
            long lastLogIndex,
            long lastLogTerm,
            boolean preVote,
            boolean transfer)
            implements SentMessage {}

    record VoteReply(int to, boolean onceDurable, long term, boolean granted, boolean preVote) implements SentMessage {}

    record Append(
            int to,
            boolean onceDurable,
            long term,
            long prevLogIndex,
            long prevLogTerm,
            long leaderCommit,
            long requestId,
            long readId,
            int entries)
            implements SentMessage {}

    record AppendReply(
            int to,
            boolean onceDurable,
            long term,
            int outcome,
            long matchIndex,
            long requestId,
            long hintTerm,
            long hintIndex,
            int mayHaveLostEntries,
            int isUnderRepair)
            implements SentMessage {}

    record ReadRequest(int to, boolean onceDurable, long requestId) implements SentMessage {}

    record ReadResponse(int to, boolean onceDurable, long requestId, long readIndex) implements SentMessage {}

    record IdentityExchange(
            int to, boolean onceDurable, IdentityVerdict verdict, long subjectStorageId, long subjectIncarnation)
            implements SentMessage {}

    record Chunk(
            int to,
            boolean onceDurable,
            long requestId,
            long snapshotIndex,
            long totalLength,
            long chunkOffset,
            int length)
            implements SentMessage {}

    record ChunkReply(int to, boolean onceDurable, long snapshotIndex, long nextOffset, boolean installed)
            implements SentMessage {}

    record TimeoutNow(int to, boolean onceDurable, long term) implements SentMessage {}

    /** Any other message, identified only by its template id. */
    record Other(int to, boolean onceDurable, int template) implements SentMessage {}

    static List<SentMessage> of(RaftOutput out) {
        List<SentMessage> messages = new ArrayList<>();
        add(out.sendNow(), false, messages);
        add(out.sendOnceDurable(), true, messages);
        return messages;
    }

    private static void add(MessageList list, boolean onceDurable, List<SentMessage> messages) {
        for (int i = 0; i < list.count(); i++) {
            messages.add(decode(list.buffer(), list.offset(i), list.destinationNodeId(i), onceDurable));
        }
    }

    private static Chunk chunk(InstallSnapshotDecoder decoder, int to, boolean onceDurable) {
        decoder.skipConfiguration();
        return new Chunk(
                to,
                onceDurable,
                decoder.requestId(),
                decoder.snapshotIndex(),
                decoder.totalLength(),
                decoder.chunkOffset(),
                decoder.chunkLength());
    }

    private static SentMessage decode(DirectBuffer buffer, int offset, int to, boolean onceDurable) {
        MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
        return switch (header.templateId()) {
            case VoteRequestDecoder.TEMPLATE_ID -> {
                VoteRequestDecoder decoder = new VoteRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
                yield new VoteRequest(
                        to,
                        onceDurable,
                        decoder.term(),
                        decoder.lastLogIndex(),
                        decoder.lastLogTerm(),
                        decoder.preVoteRaw() == 1,
                        decoder.leadershipTransferRaw() == 1);
            }
            case VoteReplyDecoder.TEMPLATE_ID -> {
                VoteReplyDecoder decoder = new VoteReplyDecoder().wrapAndApplyHeader(buffer, offset, header);
                yield new VoteReply(
                        to, onceDurable, decoder.term(), decoder.grantedRaw() == 1, decoder.preVoteRaw() == 1);
            }
            case AppendEntriesDecoder.TEMPLATE_ID -> {
                AppendEntriesDecoder decoder = new AppendEntriesDecoder().wrapAndApplyHeader(buffer, offset, header);
                yield new Append(
                        to,
                        onceDurable,
                        decoder.term(),
                        decoder.prevLogIndex(),
                        decoder.prevLogTerm(),
                        decoder.leaderCommit(),
                        decoder.requestId(),
                        decoder.readId(),
                        decoder.entries().count());
            }
            case AppendReplyDecoder.TEMPLATE_ID -> {
                AppendReplyDecoder decoder = new AppendReplyDecoder().wrapAndApplyHeader(buffer, offset, header);
                yield new AppendReply(
                        to,
                        onceDurable,
                        decoder.term(),
                        decoder.outcomeRaw(),
                        decoder.matchIndex(),
                        decoder.requestId(),
                        decoder.hintTerm(),
                        decoder.hintIndex(),
                        decoder.mayHaveLostEntries(),
                        decoder.isUnderRepair());
            }
            case InstallSnapshotDecoder.TEMPLATE_ID ->
                chunk(new InstallSnapshotDecoder().wrapAndApplyHeader(buffer, offset, header), to, onceDurable);
            case InstallSnapshotReplyDecoder.TEMPLATE_ID -> {
                InstallSnapshotReplyDecoder decoder =
                        new InstallSnapshotReplyDecoder().wrapAndApplyHeader(buffer, offset, header);
                yield new ChunkReply(
                        to, onceDurable, decoder.snapshotIndex(), decoder.nextOffset(), decoder.installedRaw() == 1);
            }
            case TimeoutNowDecoder.TEMPLATE_ID -> {
                TimeoutNowDecoder decoder = new TimeoutNowDecoder().wrapAndApplyHeader(buffer, offset, header);
                yield new TimeoutNow(to, onceDurable, decoder.term());
            }
            case IdentityExchangeDecoder.TEMPLATE_ID -> {
                IdentityExchangeDecoder decoder =
                        new IdentityExchangeDecoder().wrapAndApplyHeader(buffer, offset, header);
                yield new IdentityExchange(
                        to, onceDurable, decoder.verdict(), decoder.subjectStorageId(), decoder.subjectIncarnation());
            }
            default -> decodeRead(to, onceDurable, buffer, offset);
        };
    }

    private static SentMessage decodeRead(int to, boolean onceDurable, DirectBuffer buffer, int offset) {
        MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
        return switch (header.templateId()) {
            case ReadIndexRequestDecoder.TEMPLATE_ID -> {
                var decoder = new ReadIndexRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
                yield new ReadRequest(to, onceDurable, decoder.requestId());
            }
            case ReadIndexResponseDecoder.TEMPLATE_ID -> {
                var decoder = new ReadIndexResponseDecoder().wrapAndApplyHeader(buffer, offset, header);
                yield new ReadResponse(to, onceDurable, decoder.requestId(), decoder.readIndex());
            }
            default -> new Other(to, onceDurable, header.templateId());
        };
    }
}
