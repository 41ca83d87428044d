package io.grape.server.ingress;

import io.grape.codecs.BackPressure;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ChangePinDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.PinAction;
import io.grape.store.backup.WriteHold;
import io.grape.store.group.HostedGroup;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;

/**
 * Proposes a backup's {@code ChangePin} requests, to which the state machine replies. A hold starts and ends here, on the
 * thread that orders all proposals, so one leader puts no write between the two entries.
 */
final class PinHandler implements InlineHandler {
    private static final int REQUEST_BYTES = MessageHeaderDecoder.ENCODED_LENGTH + ChangePinDecoder.BLOCK_LENGTH;

    private final BiPredicate<RequestView, HostedGroup> proposals;
    private final LongSupplier nowNs;
    private final ChangePinDecoder change = new ChangePinDecoder();

    PinHandler(BiPredicate<RequestView, HostedGroup> proposals, LongSupplier nowNs) {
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
        boolean isHold = change.action() == PinAction.HOLD;
        if (isHold && !hold.mayBegin(nowNs.getAsLong())) {
            return BackPressure.BACKUP.reject(request);
        }
        if (!proposals.test(request, group)) {
            return ErrorCode.BACK_PRESSURE;
        }
        if (isHold) {
            hold.begin(change.pinId(), nowNs.getAsLong());
        } else if (change.action() != PinAction.RENEW) {
            hold.release(change.pinId(), nowNs.getAsLong());
        }
        return ErrorCode.OK;
    }
}
