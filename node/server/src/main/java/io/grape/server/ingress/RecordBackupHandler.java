package io.grape.server.ingress;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.RecordBackupEncoder;
import io.grape.store.group.HostedGroup;
import java.util.function.BiPredicate;
import org.agrona.concurrent.EpochClock;

/** Proposes a {@code RecordBackup} request with the leader's time, so that a caller cannot claim a backup in the future. */
record RecordBackupHandler(BiPredicate<RequestView, HostedGroup> proposals, EpochClock wallClock)
        implements InlineHandler {
    @Override
    public ErrorCode execute(RequestView request, HostedGroup group) {
        if (request.length() != MessageHeaderEncoder.ENCODED_LENGTH + RecordBackupEncoder.BLOCK_LENGTH) {
            return ErrorCode.MALFORMED_MESSAGE;
        }
        if (!group.status().isLeader()) {
            return ErrorCode.NOT_LEADER;
        }
        new RecordBackupEncoder()
                .wrap(request.detach(), MessageHeaderEncoder.ENCODED_LENGTH)
                .timeMs(wallClock.time());
        return proposals.test(request, group) ? ErrorCode.OK : ErrorCode.BACK_PRESSURE;
    }
}
