package io.grape.server.session;

import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import io.grape.platform.HotPath;
import io.grape.server.security.AdminAction;
import io.grape.server.security.AuditLog;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Matches one session's administrative requests with their replies, and reports both to the audit log. Thread-safe.
 * A successful reply to any other request neither allocates nor locks.
 */
public final class SessionAudit {
    /** A request that was lost with its leader never gets a reply, so the oldest are forgotten. */
    private static final int MAX_PENDING = 256;

    private final AuditLog log;
    private final Principal caller;
    private volatile List<AdminAction> pending = List.of();
    private @Nullable AdminAction lastSubmitted;

    SessionAudit(AuditLog log, Principal caller) {
        this.log = log;
        this.caller = caller;
    }

    /**
     * Records a request that {@code dispatch} passes on, unless it has replied itself. Replies from other threads wait
     * meanwhile, because one with the same correlation id would suppress the record.
     */
    public synchronized void submit(AdminAction action, BooleanSupplier dispatch) {
        AdminAction summary = action.abbreviated();
        boolean isNew = !action.continues(lastSubmitted);
        if (isNew) {
            pending = Stream.concat(Stream.of(summary), without(action.correlationId()))
                    .limit(MAX_PENDING)
                    .toList();
        }
        if (dispatch.getAsBoolean()) {
            lastSubmitted = summary;
            if (isNew && pending.contains(summary)) {
                log.submitted(caller, action);
            }
        }
    }

    /** Records a request outside the caller's scope whose reply is not {@code FORBIDDEN}. */
    public void onConcealedDenial(RequestView request) {
        log.record(caller, request.operation().name(), "collection id " + request.collectionId(), ErrorCode.FORBIDDEN);
    }

    /** Records that a dropped collection is about to be removed to make room for the caller's change. */
    public void onEviction(String name) {
        log.submitted(caller, new AdminAction(0, Operation.DROP_COLLECTION, name + ", dropped earlier, to make room"));
    }

    @HotPath
    void onReply(long correlationId, ErrorCode code, String text) {
        List<AdminAction> actions = pending;
        for (int i = 0; i < actions.size(); i++) {
            if (actions.get(i).correlationId() == correlationId) {
                finish(actions.get(i), code);
                return;
            }
        }
        if (code == ErrorCode.FORBIDDEN) {
            log.record(caller, "REQUEST", text, code);
        }
    }

    private synchronized void finish(AdminAction action, ErrorCode code) {
        pending = without(action.correlationId()).toList();
        if (ErrorMessages.retryAfterMs(code) == ErrorMessages.NO_RETRY
                && !(action.isPartial() && code == ErrorCode.OK)) {
            log.record(caller, action.name(), action.target(), code);
        }
    }

    private Stream<AdminAction> without(long correlationId) {
        return pending.stream().filter(action -> action.correlationId() != correlationId);
    }
}
