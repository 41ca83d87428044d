package io.grape.store.state;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Filters out duplicate writes, and records and sends the outcome of new ones.
 *
 * <p>A write is current from a successful {@link #begin} until a {@code finish} method is called. Confined to the
 * apply thread, except for {@link #clientCount}.
 */
final class ClientWrites {
    private final ClientTable clients;
    private final Replies replies;
    private final AppliedEffects effects = new AppliedEffects();

    private @Nullable ClientWindow current;
    private long sessionId;
    private long correlationId;
    private long sequence;
    private long index;
    private volatile int clientCount;

    /** @param replies receives the outcome of each write */
    ClientWrites(ClientTable clients, Replies replies) {
        this.clients = clients;
        this.replies = replies;
    }

    /** Merges a client's deduplication window from another group. */
    void merge(long clientId, ByteBuffer window, long entryIndex) {
        clients.merge(clientId, window, entryIndex);
        clientCount = clients.size();
    }

    /** Returns the deduplication table. */
    ClientTable clients() {
        return clients;
    }

    /** Returns the record of which entries changed the state. */
    AppliedEffects effects() {
        return effects;
    }

    /** Returns the number of clients in the deduplication table. Thread-safe. */
    int clientCount() {
        return clientCount;
    }

    /** Replaces the table with the output of {@link ClientTable#encode}. */
    void load(ByteBuffer state) {
        clients.decode(state);
        clientCount = clients.size();
    }

    /** Advances replicated time and evicts expired clients. */
    void advance(long elapsedMs, long expiryMs) {
        clients.advance(elapsedMs, expiryMs);
        clientCount = clients.size();
    }

    /**
     * Checks a write against its client's window.
     *
     * @param entryIndex log index of the write
     * @return true if the write is new and must be applied; false if it is a duplicate or was rejected
     */
    @HotPath
    boolean begin(long entryIndex, RequestView request) {
        index = entryIndex;
        sessionId = request.sessionId();
        correlationId = request.correlationId();
        sequence = request.sequence();
        long knownIndex = request.knownIndex();
        ClientWindow window = clients.window(request.clientId(), knownIndex);
        if (window == null) {
            replies.refused(sessionId, correlationId, ErrorCode.SESSION_EXPIRED);
            return false;
        }
        // A late duplicate of an acknowledged write is dropped without a reply.
        if (!window.isAcknowledged(sequence)) {
            window.acknowledge(Math.min(request.acknowledgedThrough(), sequence - 1));
            if (window.holds(sequence)) {
                repeatOutcome(window);
            } else if (window.isBeyond(sequence)) {
                replies.refused(sessionId, correlationId, ErrorCode.SEQUENCE_OUT_OF_WINDOW);
            } else if (!window.isNew(knownIndex)) {
                replies.refused(sessionId, correlationId, ErrorCode.SESSION_EXPIRED);
            } else {
                current = window;
                return true;
            }
        }
        clients.changed(window, index);
        return false;
    }

    @HotPath
    private void repeatOutcome(ClientWindow window) {
        short code = window.code(sequence);
        if (code == ErrorCode.OK.value()) {
            replies.written(sessionId, correlationId, window.index(sequence), window.changed(sequence), true);
        } else if (code == ErrorCode.VERSION_MISMATCH.value()) {
            replies.mismatched(sessionId, correlationId, window.changed(sequence), window.index(sequence));
        } else {
            replies.refused(sessionId, correlationId, ErrorCode.get(code));
        }
    }

    /** Records success and replies with the number of changes, or with the id of a new collection. */
    @HotPath
    void finish(int changed) {
        currentWindow().put(sequence, index, changed, (short) ErrorCode.OK.value());
        effects.note(index, changed > 0);
        remember();
        replies.written(sessionId, correlationId, index, changed, false);
    }

    /** Records a rejection and replies with it. */
    @HotPath
    void finishRefused(ErrorCode code) {
        currentWindow().put(sequence, index, 0, (short) code.value());
        remember();
        replies.refused(sessionId, correlationId, code);
    }

    /**
     * Rejects a write because of shard ownership. {@code NOT_OWNER} is recorded, so that a late duplicate cannot be
     * applied if the shard returns. {@code MIGRATING} is not recorded, because the client retries the same write.
     */
    @HotPath
    void finishDisowned(ErrorCode code) {
        if (code == ErrorCode.MIGRATING) {
            remember();
            replies.refused(sessionId, correlationId, code);
        } else {
            finishRefused(code);
        }
    }

    /** Records a failed version condition and replies with the point's position and current version. */
    @HotPath
    void finishMismatched(int point, long version) {
        currentWindow().put(sequence, version, point, (short) ErrorCode.VERSION_MISMATCH.value());
        remember();
        replies.mismatched(sessionId, correlationId, point, version);
    }

    /** Returns whether the most recent write has an outcome. */
    boolean isFinished() {
        return current == null;
    }

    @HotPath
    private ClientWindow currentWindow() {
        return Objects.requireNonNull(current, "no write is being applied");
    }

    @HotPath
    private void remember() {
        clients.changed(currentWindow(), index);
        current = null;
        clientCount = clients.size();
    }
}
