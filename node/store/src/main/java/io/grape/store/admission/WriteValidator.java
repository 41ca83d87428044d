package io.grape.store.admission;

import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.shards.ShardHash;
import io.grape.store.capacity.DiskSpaceMonitor;
import io.grape.store.config.NodeLimits;
import io.grape.store.request.Rejections;
import io.grape.store.state.StateMachine;
import io.grape.store.state.WriteLimits;

/** Validates writes before they are appended to the log. Used only by the ingress thread. */
public final class WriteValidator {
    private final WriteLimits limits;

    /**
     * Creates a validator.
     *
     * @param limits limits on the size of a request
     * @param maxInFlightBytes maximum size of the commands that are in the log but not yet applied
     * @param disk the free space of the node
     */
    public WriteValidator(NodeLimits limits, long maxInFlightBytes, DiskSpaceMonitor disk) {
        this.limits = new WriteLimits(limits, maxInFlightBytes, disk);
    }

    /**
     * Runs the checks common to all writes, then the handler's. Returns {@code OK} or the error to send to the
     * client.
     */
    @HotPath
    public ErrorCode validate(RequestView request, StateMachine state) {
        if (request.length() > MessageLimits.MAX_ENTRY_BYTES) {
            return tooLarge(request);
        }
        if (request.operation().routing() == Operation.Routing.BY_POINT && request.hasShardKey() != ShardHash.isByKey(request.collectionId())) {
            return Rejections.shardingMismatch(request);
        }
        // There is no maximum count, because an atomic write may fill its entry.
        if (request.operation().routing() == Operation.Routing.BY_POINT && request.pointCount() == 0) {
            return Rejections.invalidBatchSize(
                    request, 0, "points", limits.node().maxBatchPoints());
        }
        if (request.sequence() < 1) {
            return Rejections.fieldTooSmall(request, "sequence", request.sequence(), 1);
        }
        ErrorCode code;
try { code = state.handlers().validate(request, limits); } catch (GrapeException invalid) { code = request.reject(invalid.code(), String.valueOf(invalid.getMessage())); }
        if (code == ErrorCode.OK) {
            state.pendingWrites().add(request.length());
        }
        return code;
    }


    private static ErrorCode tooLarge(RequestView request) {
        return request.reject(
                ErrorCode.MESSAGE_TOO_LARGE,
                "the write needs one log entry of " + request.length() + " bytes, but the maximum is "
                        + MessageLimits.MAX_ENTRY_BYTES + "; use smaller payloads or vectors");
    }
}
