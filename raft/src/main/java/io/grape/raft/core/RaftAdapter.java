package io.grape.raft.core;

import io.grape.codecs.sbe.AppendEntriesDecoder;
import io.grape.codecs.sbe.AppendReplyDecoder;
import io.grape.codecs.sbe.EntryType;
import io.grape.codecs.sbe.IdentityExchangeDecoder;
import io.grape.codecs.sbe.InstallSnapshotDecoder;
import io.grape.codecs.sbe.InstallSnapshotReplyDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.ReadIndexRequestDecoder;
import io.grape.codecs.sbe.ReadIndexResponseDecoder;
import io.grape.codecs.sbe.TimeoutNowDecoder;
import io.grape.codecs.sbe.VoteReplyDecoder;
import io.grape.codecs.sbe.VoteRequestDecoder;
import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Validates incoming Raft messages and wraps them in flyweight decoders.
 *
 * <p>Network input may be truncated, corrupt or malicious. Every length is bounds-checked before use, so decoders
 * never read past the message and invalid input never throws. Not thread-safe.
 */
final class RaftAdapter {
    /** Returned by {@link #wrap} for an invalid message. */
    static final int MALFORMED = -1;

    private static final int HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
    private static final int GROUP_HEADER_LENGTH = AppendEntriesDecoder.EntriesDecoder.sbeHeaderSize();
    private static final int ENTRY_BLOCK_LENGTH = AppendEntriesDecoder.EntriesDecoder.sbeBlockLength();
    private static final int LENGTH_FIELD_BYTES = AppendEntriesDecoder.payloadsHeaderLength();

    final VoteRequestDecoder voteRequest = new VoteRequestDecoder();
    final VoteReplyDecoder voteReply = new VoteReplyDecoder();
    final AppendEntriesDecoder appendEntries = new AppendEntriesDecoder();
    final AppendReplyDecoder appendReply = new AppendReplyDecoder();
    final ReadIndexRequestDecoder readIndexRequest = new ReadIndexRequestDecoder();
    final ReadIndexResponseDecoder readIndexResponse = new ReadIndexResponseDecoder();
    final TimeoutNowDecoder timeoutNow = new TimeoutNowDecoder();
    final InstallSnapshotDecoder installSnapshot = new InstallSnapshotDecoder();
    final InstallSnapshotReplyDecoder installReply = new InstallSnapshotReplyDecoder();

    final IdentityExchangeDecoder identityExchange = new IdentityExchangeDecoder();

    /** Offset of the {@link #appendEntries} payloads in the message buffer. */
    int payloadsOffset;

    /** Offset of the {@link #installSnapshot} configuration in the message buffer. */
    int configurationOffset;

    int configurationLength;
    int chunkOffset;
    int chunkLength;

    /** Number of entries in {@link #appendEntries}. */
    int entryCount;

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();

    /** Validates a message and wraps the matching decoder. Returns the template id or {@link #MALFORMED}. */
    @HotPath
    int wrap(DirectBuffer buffer, int offset, int length) {
        if (offset < 0 || length < HEADER_LENGTH || length > buffer.capacity() - offset) {
            return MALFORMED;
        }
        header.wrap(buffer, offset);
        if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID) {
            return MALFORMED;
        }
        if (length - HEADER_LENGTH < header.blockLength()) {
            return MALFORMED;
        }
        return wrapBody(buffer, offset + HEADER_LENGTH, offset + length) ? header.templateId() : MALFORMED;
    }

    /** Wraps the decoder that the header selects, and returns whether the body is valid. */
    @HotPath
    private boolean wrapBody(DirectBuffer buffer, int bodyOffset, int limit) {
        int blockLength = header.blockLength();
        int version = header.version();
        return switch (header.templateId()) {
            case VoteRequestDecoder.TEMPLATE_ID -> {
                voteRequest.wrap(buffer, bodyOffset, blockLength, version);
                yield blockLength >= VoteRequestDecoder.BLOCK_LENGTH && isValid(voteRequest);
            }
            case VoteReplyDecoder.TEMPLATE_ID -> {
                voteReply.wrap(buffer, bodyOffset, blockLength, version);
                yield blockLength >= VoteReplyDecoder.BLOCK_LENGTH && voteReply.term() >= 0;
            }
            case AppendEntriesDecoder.TEMPLATE_ID -> {
                appendEntries.wrap(buffer, bodyOffset, blockLength, version);
                yield blockLength >= AppendEntriesDecoder.BLOCK_LENGTH
                        && isValid(buffer, bodyOffset + blockLength, limit);
            }
            case AppendReplyDecoder.TEMPLATE_ID -> {
                appendReply.wrap(buffer, bodyOffset, blockLength, version);
                yield blockLength >= AppendReplyDecoder.BLOCK_LENGTH && isValid(appendReply);
            }
            case TimeoutNowDecoder.TEMPLATE_ID -> {
                timeoutNow.wrap(buffer, bodyOffset, blockLength, version);
                yield blockLength >= TimeoutNowDecoder.BLOCK_LENGTH && timeoutNow.term() > 0;
            }
            case InstallSnapshotDecoder.TEMPLATE_ID -> {
                installSnapshot.wrap(buffer, bodyOffset, blockLength, version);
                yield blockLength >= InstallSnapshotDecoder.BLOCK_LENGTH
                        && isValidSnapshot(buffer, bodyOffset + blockLength, limit);
            }
            case InstallSnapshotReplyDecoder.TEMPLATE_ID -> {
                installReply.wrap(buffer, bodyOffset, blockLength, version);
                yield blockLength >= InstallSnapshotReplyDecoder.BLOCK_LENGTH
                        && installReply.term() >= 0
                        && installReply.nextOffset() >= 0;
            }
            case ReadIndexRequestDecoder.TEMPLATE_ID -> {
                readIndexRequest.wrap(buffer, bodyOffset, blockLength, version);
                yield blockLength >= ReadIndexRequestDecoder.BLOCK_LENGTH;
            }
            case ReadIndexResponseDecoder.TEMPLATE_ID -> {
                readIndexResponse.wrap(buffer, bodyOffset, blockLength, version);
                yield blockLength >= ReadIndexResponseDecoder.BLOCK_LENGTH
                        && readIndexResponse.readIndex() >= ReadIndexHandler.REFUSED;
            }
            case IdentityExchangeDecoder.TEMPLATE_ID -> {
                identityExchange.wrap(buffer, bodyOffset, blockLength, version);
                yield blockLength >= IdentityExchangeDecoder.BLOCK_LENGTH;
            }
            default -> false;
        };
    }

    @HotPath
    private static boolean isValid(VoteRequestDecoder message) {
        return message.term() > 0
                && message.lastLogIndex() >= 0
                && message.lastLogTerm() >= 0
                && message.lastLogTerm() <= message.term();
    }

    @HotPath
    private static boolean isValid(AppendReplyDecoder message) {
        return message.term() >= 0 && message.matchIndex() >= 0 && message.hintIndex() >= 0;
    }

    /**
     * Checks that the entries fit in the message, that their terms are non-decreasing between {@code prevLogTerm} and
     * the leader's term, and that their lengths sum to the payload length.
     */
    @HotPath
    private boolean isValid(DirectBuffer buffer, int groupOffset, int end) {
        long term = appendEntries.term();
        long lastTerm = appendEntries.prevLogTerm();
        if (term <= 0
                || appendEntries.prevLogIndex() < 0
                || appendEntries.leaderCommit() < 0
                || lastTerm < 0
                || lastTerm > term
                || end - groupOffset < GROUP_HEADER_LENGTH + LENGTH_FIELD_BYTES) {
            return false;
        }
        int blockLength = buffer.getShort(groupOffset, ByteOrder.LITTLE_ENDIAN) & 0xFFFF;
        int count = buffer.getShort(groupOffset + 2, ByteOrder.LITTLE_ENDIAN) & 0xFFFF;
        int firstEntryOffset = groupOffset + GROUP_HEADER_LENGTH;
        long lengthFieldOffset = firstEntryOffset + (long) blockLength * count;
        if (blockLength < ENTRY_BLOCK_LENGTH || lengthFieldOffset + LENGTH_FIELD_BYTES > end) {
            return false;
        }
        long totalEntryBytes = 0;
        for (int i = 0; i < count; i++) {
            int entryOffset = firstEntryOffset + i * blockLength;
            long entryTerm = buffer.getLong(entryOffset, ByteOrder.LITTLE_ENDIAN);
            int entryType = buffer.getByte(entryOffset + 8) & 0xFF;
            int entryLength = buffer.getInt(entryOffset + 9, ByteOrder.LITTLE_ENDIAN);
            if (entryTerm < lastTerm
                    || entryTerm > term
                    || entryTerm == 0
                    || entryLength < 0
                    || entryType > EntryType.CONFIGURATION.value()) {
                return false;
            }
            lastTerm = entryTerm;
            totalEntryBytes += entryLength;
        }
        long payloadBytes = buffer.getInt((int) lengthFieldOffset, ByteOrder.LITTLE_ENDIAN) & 0xFFFF_FFFFL;
        payloadsOffset = (int) lengthFieldOffset + LENGTH_FIELD_BYTES;
        entryCount = count;
        return payloadBytes == totalEntryBytes && payloadsOffset + payloadBytes <= end;
    }

    /**
     * Checks that both variable-length fields fit in the message and that the chunk is within the snapshot's bounds.
     */
    private boolean isValidSnapshot(DirectBuffer buffer, int offset, int end) {
        if (end - offset < 2 * LENGTH_FIELD_BYTES) {
            return false;
        }
        long configurationBytes = buffer.getInt(offset, ByteOrder.LITTLE_ENDIAN) & 0xFFFF_FFFFL;
        long chunkField = offset + LENGTH_FIELD_BYTES + configurationBytes;
        if (chunkField + LENGTH_FIELD_BYTES > end) {
            return false;
        }
        long chunkBytes = buffer.getInt((int) chunkField, ByteOrder.LITTLE_ENDIAN) & 0xFFFF_FFFFL;
        configurationOffset = offset + LENGTH_FIELD_BYTES;
        configurationLength = (int) configurationBytes;
        chunkOffset = (int) chunkField + LENGTH_FIELD_BYTES;
        chunkLength = (int) chunkBytes;
        return chunkOffset + chunkBytes <= end
                && installSnapshot.term() > 0
                && installSnapshot.snapshotIndex() > 0
                && installSnapshot.snapshotTerm() > 0
                && installSnapshot.snapshotTerm() <= installSnapshot.term()
                && installSnapshot.chunkOffset() >= 0
                && installSnapshot.chunkOffset() + chunkBytes <= installSnapshot.totalLength();
    }
}
