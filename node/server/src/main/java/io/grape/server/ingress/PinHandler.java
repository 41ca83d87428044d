package io.grape.server.ingress;

import io.grape.codecs.BackPressure;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ChangePinDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.PinAction;
import io.grape.common.security.Principal;
import io.grape.store.backup.ScopedPins;
import io.grape.store.backup.WriteHold;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import java.util.function.BiPredicate;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Proposes a backup's {@code ChangePin} requests, to which the state machine replies. A hold starts and ends here, on the
 * thread that orders all proposals, so one leader puts no write between the two entries. The only data group needs no hold,
 * because its pin is an instant by itself.
 */
final class PinHandler implements InlineHandler {
    private static final int REQUEST_BYTES = MessageHeaderDecoder.ENCODED_LENGTH + ChangePinDecoder.BLOCK_LENGTH;

    private final BiPredicate<RequestView, HostedGroup> proposals;
    private final HostedGroups groups;
    private final LongFunction<Principal> callers;
    private final ScopedPins scopedPins = new ScopedPins();
    private final LongSupplier nowNs;
    private final ChangePinDecoder change = new ChangePinDecoder();

    PinHandler(
            BiPredicate<RequestView, HostedGroup> proposals,
            HostedGroups groups,
            LongFunction<Principal> callers,
            LongSupplier nowNs) {
        this.groups = groups;
        this.callers = callers;
        this.proposals = proposals;
        this.nowNs = nowNs;
    }

    @Override
    public ErrorCode execute(RequestView request, HostedGroup group) {
        if (request.length() != REQUEST_BYTES || request.decode(change).actionRaw() > PinAction.UNPIN.value()) {
            return ErrorCode.MALFORMED_MESSAGE;
        }
        if (!group.status().isLeader()) {
            return ErrorCode.NOT_LEADER;
        }
        WriteHold hold = group.state().writeHold();
        Principal caller = callers.apply(request.sessionId());
        if (caller.isScoped()
                && !scopedPins.admit(group.groupId(), change.pinId(), change.action(), caller, nowNs.getAsLong())) {
            return request.reject(
                    ErrorCode.SESSION_LIMIT,
                    "too many exports, snapshots or copies of scoped keys are running, or were killed within the last minute; retry later");
        }
        boolean isHold = change.action() == PinAction.HOLD && !isOnlyDataGroup(group);
        if (isHold && !hold.mayBegin(nowNs.getAsLong())) {
            return BackPressure.BACKUP.reject(request);
        }
        if (!proposals.test(request, group)) {
            return ErrorCode.BACK_PRESSURE;
        }
        if (isHold) {
            hold.begin(change.pinId(), nowNs.getAsLong());
        } else if (change.action() == PinAction.END_HOLD || change.action() == PinAction.UNPIN) {
            hold.release(change.pinId(), nowNs.getAsLong());
        }
        return ErrorCode.OK;
    }

    private boolean isOnlyDataGroup(HostedGroup group) {
        return group.groupId() != HostedGroups.METADATA
                && groups.router().table().groups().stream()
                        .allMatch(other ->
                                other.groupId() == group.groupId() || other.groupId() == HostedGroups.METADATA);
    }
}
