package io.grape.store.deduplication;

import io.grape.codecs.GrapeException;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.store.request.Rejections;
import io.grape.store.request.Replies;
import io.grape.store.request.UpdateCounts;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Filters out duplicate writes, and records and sends the outcome of new ones.
 *
 * <p>A write is current from a successful {@link #begin} until a {@code finish} method is called. Confined to the
 * apply thread, except for {@link #clientCount}.
 */
public final class WriteDeduplicator {
    private final DeduplicationTable clients;
    private final Replies replies;
    private final AppliedEffects effects = new AppliedEffects();

    private @Nullable DeduplicationWindow current;
    private RequestView currentRequest = new RequestView();
    private long sessionId;
    private long correlationId;
    private long sequence;
    private long index;
    private volatile int clientCount;

    /** @param replies receives the outcome of each write */
    public WriteDeduplicator(DeduplicationTable clients, Replies replies) {
        this.clients = clients;
        this.replies = replies;
    }

    /** Merges a client's deduplication window from another group. Local outcomes other than {@code NOT_OWNER} take precedence. */
    public void merge(long clientId, ByteBuffer window, long entryIndex) {
        clients.merge(clientId, window, entryIndex);
        clientCount = clients.size();
    }

    /** Returns the deduplication table. */
    public DeduplicationTable clients() {
        return clients;
    }

    /** Returns the record of which entries changed the state. */
    public AppliedEffects effects() {
        return effects;
    }

    /** Returns the number of clients in the deduplication table. Thread-safe. */
    public int clientCount() {
        return clientCount;
    }

    /** Replaces the table with the output of {@link DeduplicationTable#encode}. */
    public void load(ByteBuffer state) {
        clients.decode(state);
        clientCount = clients.size();
    }

    /** Advances replicated time and evicts expired clients. */
    public void advanceTime(long elapsedMs, long expiryMs) {
        clients.advanceTime(elapsedMs, expiryMs);
        clientCount = clients.size();
    }

    /**
     * Checks a write against its client's window.
     *
     * @param entryIndex log index of the write
     * @return true if the write is new and must be applied; false if it is a duplicate or was rejected
     */
    @HotPath
    public boolean begin(long entryIndex, RequestView request) {
        index = entryIndex;
        sessionId = request.sessionId();
        correlationId = request.correlationId();
        sequence = request.sequence();
        long knownIndex = request.knownIndex();
        DeduplicationWindow window = clients.beginUpdate(request.clientId(), knownIndex);
        if (window == null) {
            replies.rejected(sessionId, correlationId, ErrorCode.SESSION_EXPIRED);
            return false;
        }
        // A late duplicate of an acknowledged write is dropped without a reply.
        if (!window.isAcknowledged(sequence)) {
            window.acknowledge(Math.min(request.acknowledgedThrough(), sequence - 1));
            if (window.contains(sequence) && request.operation() == Operation.UPDATE) {
                replayUpdate(window);
            } else if (window.contains(sequence)) {
                replayOutcome(window);
            } else if (window.isBeyondWindow(sequence)) {
                replies.rejected(request, Rejections.sequenceOutOfWindow(request));
            } else if (!window.isNew(knownIndex)) {
                replies.rejected(sessionId, correlationId, ErrorCode.SESSION_EXPIRED);
            } else {
                current = window;
                currentRequest = request;
                return true;
            }
        }
        clients.endUpdate(window, index);
        return false;
    }

    @HotPath
    private void replayOutcome(DeduplicationWindow window) {
        short code = window.code(sequence);
        if (code == ErrorCode.OK.value()) {
            replies.written(
                    sessionId,
                    correlationId,
                    window.index(sequence),
                    window.changedCount(sequence),
                    (int) window.detail(sequence),
                    true);
        } else if (code == ErrorCode.VERSION_MISMATCH.value()) {
            replies.versionMismatch(sessionId, correlationId, window.changedCount(sequence), window.index(sequence));
        } else {
            replies.rejected(sessionId, correlationId, ErrorCode.get(code));
        }
    }

    private void replayUpdate(DeduplicationWindow window) {
        ErrorCode code = ErrorCode.get(window.code(sequence));
        if (code == ErrorCode.OK) {
            UpdateCounts counts = UpdateCounts.of(window.changedCount(sequence), window.detail(sequence));
            replies.updated(sessionId, correlationId, window.index(sequence), counts, true);
        } else {
            replies.rejected(sessionId, correlationId, code);
        }
    }

    /** Records the success of an {@code Update} and replies with its counts. */
    public void finish(UpdateCounts counts) {
        currentWindow().put(sequence, index, counts.changed(), (short) ErrorCode.OK.value(), counts.detail());
        effects.record(index, counts.changed() > 0);
        endWrite();
        replies.updated(sessionId, correlationId, index, counts, false);
    }

    /** Like {@link #finishRejected(ErrorCode)}, but does not read the request, so an {@code EntryTask} may call it. */
    public void finishRejected(GrapeException reason) {
        currentWindow().put(sequence, index, 0, (short) reason.code().value());
        endWrite();
        replies.rejected(sessionId, correlationId, reason);
    }

    /** Records success and replies with the number of changes, or with the id of a new collection. */
    @HotPath
    public void finish(int changed) {
        finish(changed, 0);
    }

    /** Records the success of an upsert, of whose points {@code replaced} existed before. */
    @HotPath
    public void finish(int changed, int replaced) {
        currentWindow().put(sequence, index, changed, (short) ErrorCode.OK.value(), replaced);
        effects.record(index, changed > 0);
        endWrite();
        replies.written(sessionId, correlationId, index, changed, replaced, false);
    }

    /** Records a rejection and replies with it. Only the code is stored, so a retry receives the default message. */
    @HotPath
    public void finishRejected(ErrorCode code) {
        currentWindow().put(sequence, index, 0, (short) code.value());
        endWrite();
        replies.rejected(currentRequest, code);
    }

    /**
     * Rejects a write because of shard ownership. {@code NOT_OWNER} is recorded, so that a late duplicate cannot be
     * applied if the shard returns. {@code MIGRATING} is not recorded, because the client retries the same write.
     */
    @HotPath
    public void finishOwnershipError(ErrorCode code) {
        if (code == ErrorCode.MIGRATING) {
            endWrite();
            replies.rejected(sessionId, correlationId, code);
        } else {
            finishRejected(code);
        }
    }

    /** Records a failed version condition and replies with the point's position and current version. */
    @HotPath
    public void finishVersionMismatch(int point, long version) {
        currentWindow().put(sequence, version, point, (short) ErrorCode.VERSION_MISMATCH.value());
        endWrite();
        replies.versionMismatch(sessionId, correlationId, point, version);
    }

    /** Returns whether the most recent write has an outcome. */
    public boolean isFinished() {
        return current == null;
    }

    @HotPath
    private DeduplicationWindow currentWindow() {
        return Objects.requireNonNull(current, "no write is being applied");
    }

    @HotPath
    private void endWrite() {
        clients.endUpdate(currentWindow(), index);
        current = null;
        clientCount = clients.size();
    }
}
