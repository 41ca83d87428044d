package io.grape.raft.core;

import io.grape.codecs.sbe.AppendEntriesDecoder;
import io.grape.codecs.sbe.EntryType;
import io.grape.platform.HotPath;
import io.grape.raft.core.membership.ConfigurationCodec;
import io.grape.raft.core.membership.Membership;
import org.agrona.DirectBuffer;

/**
 * Handles AppendEntries requests on a follower (Raft paper, section 5.3 and figure 2). {@link MessageDispatcher} has
 * already verified that the request is from the current term.
 *
 * <p>A successful response asserts that the log is durable up to the match index, so it goes through
 * {@code sendOnceDurable}. A rejection asserts nothing about storage and is sent immediately.
 *
 * <p>Confined to the group's pipeline thread. Does not allocate.
 */
final class AppendEntriesHandler {
    private final RaftState state;
    private final RaftPublisher publisher;
    private final RaftAdapter adapter;

    AppendEntriesHandler(RaftState state, RaftPublisher publisher, RaftAdapter adapter) {
        this.state = state;
        this.publisher = publisher;
        this.adapter = adapter;
    }

    /**
     * Appends the request's entries, advances the commit index and queues the response.
     *
     * @param append validated flyweight, valid only during this call
     * @param message buffer behind the flyweight, which contains the payloads
     */
    @HotPath
    void onAppend(AppendEntriesDecoder append, DirectBuffer message, long nowNs, RaftOutput out) {
        long prevLogIndex = append.prevLogIndex();
        int leader = append.sourceNodeId();
        state.replicatedIndex = append.replicatedIndex();
        state.boundRepair(prevLogIndex, append.leaderCommit());
        if (!logMatches(prevLogIndex, append.prevLogTerm())) {
            rejectWithHint(prevLogIndex, append, out);
            return;
        }
        int count = adapter.entryCount;
        if ((count > 0 && state.isLogFull()) || !appendEntries(append, message, prevLogIndex, count, nowNs)) {
            return;
        }
        long lastIndex = state.log.lastIndex();
        state.commitIndex =
                state.rules.followerCommit(state.commitIndex, append.leaderCommit(), prevLogIndex + count, lastIndex);
        state.trace.committedTo(state.commitIndex);
        publisher.appendAccepted(
                state.rules.appendReplies(out),
                leader,
                state.rules.matchIndex(prevLogIndex, count, lastIndex),
                append.requestId(),
                append.readId());
    }

    /**
     * Performs the AppendEntries consistency check. A compacted entry always matches, because committed entries are
     * in the log of every later leader (section 5.4.3).
     */
    @HotPath
    private boolean logMatches(long prevLogIndex, long prevLogTerm) {
        long localTerm = state.log.termAt(prevLogIndex);
        if (localTerm == RaftLog.NULL_TERM) {
            return prevLogIndex < state.commitIndex;
        }
        return localTerm == prevLogTerm;
    }

    /**
     * Applies rules 3 and 4: truncates the log at the first conflict and appends the new entries. Returns false if an
     * entry conflicts with a committed entry or is malformed.
     */
    @HotPath
    private boolean appendEntries(
            AppendEntriesDecoder append, DirectBuffer message, long prevLogIndex, int count, long nowNs) {
        RaftLog log = state.log;
        AppendEntriesDecoder.EntriesDecoder entries = append.entries();
        int payloadOffset = adapter.payloadsOffset;
        for (int i = 1; i <= count; i++) {
            entries.next();
            long index = prevLogIndex + i;
            long term = entries.term();
            int length = entries.length();
            long localTerm = index <= log.lastIndex() ? log.termAt(index) : term;
            boolean conflicts = localTerm != RaftLog.NULL_TERM && state.rules.conflicts(localTerm, term);
            if (conflicts && index <= state.commitIndex) {
                state.counters.commitConflicts++;
                return false;
            }
            if (conflicts) {
                state.truncateFrom(index, nowNs);
            }
            if (index > log.lastIndex()
                    && !append(index, term, entries.entryTypeRaw(), message, payloadOffset, length, nowNs)) {
                state.counters.malformed++;
                return false;
            }
            payloadOffset += length;
        }
        return true;
    }

    @HotPath
    private boolean append(
            long index, long term, short entryType, DirectBuffer message, int offset, int length, long nowNs) {
        if (entryType == EntryType.CONFIGURATION.value()) {
            return appendConfiguration(index, term, message, offset, length, nowNs);
        }
        state.append(index, term, entryType, message, offset, length);
        return true;
    }

    private boolean appendConfiguration(
            long index, long term, DirectBuffer message, int offset, int length, long nowNs) {
        Membership membership = ConfigurationCodec.decode(message, offset, length);
        if (membership == null) {
            return false;
        }
        state.append(index, term, EntryType.CONFIGURATION.value(), message, offset, length);
        state.configurationAppended(index, membership, nowNs);
        return true;
    }

    /**
     * Rejects the request, reporting the conflicting entry's term and the first local index of that term (end of
     * section 5.3).
     */
    @HotPath
    private void rejectWithHint(long prevLogIndex, AppendEntriesDecoder append, RaftOutput out) {
        long lastIndex = state.log.lastIndex();
        long hintTerm = RaftLog.NULL_TERM;
        long hintIndex = lastIndex + 1;
        if (prevLogIndex <= lastIndex) {
            hintTerm = state.log.termAt(prevLogIndex);
            long low = Math.min(Math.max(state.commitIndex, state.log.firstIndex() - 1) + 1, prevLogIndex);
            hintIndex = TermSearch.firstOfTerm(state.log, hintTerm, low, prevLogIndex);
        }
        publisher.appendConflict(
                out.sendNow(), append.sourceNodeId(), append.requestId(), append.readId(), hintTerm, hintIndex);
    }
}
