package io.grape.store.admission;

import io.grape.codecs.BackPressure;
import io.grape.codecs.ErrorDetails;
import io.grape.codecs.FeatureVersion;
import io.grape.codecs.GrapeException;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import java.util.List;
import java.util.function.IntUnaryOperator;

/**
 * Rejects a request that needs a {@link FeatureVersion} that its group has not activated. Thread-safe.
 *
 * @param supportedByNode gives the highest version that a member has reported, or {@link FeatureVersion#UNKNOWN}
 */
public record FeatureGate(HostedGroups groups, IntUnaryOperator supportedByNode) {
    /** Returns {@code OK} if the required version is active, and otherwise rejects the request. */
    @HotPath
    public ErrorCode check(int required, RequestView request, HostedGroup group) {
        return required <= group.state().featureVersion()
                ? ErrorCode.OK
                : request.reject(rejection(required, request, group));
    }

    /** Like {@link #check}, but throws the rejection. */
    void require(int required, RequestView request, HostedGroup group) {
        if (required > group.state().featureVersion()) {
            throw rejection(required, request, group);
        }
    }

    /** Unless a member is known to be too old, activation is under way, and the client should retry. */
    private GrapeException rejection(int required, RequestView request, HostedGroup group) {
        int active = group.state().featureVersion();
        String text = "this " + request.operation() + " requires feature version " + required + ", but version "
                + active + " is active; ";
        List<Integer> older = groups.members(HostedGroups.METADATA).stream()
                .filter(node -> supportedByNode.applyAsInt(node) != FeatureVersion.UNKNOWN
                        && supportedByNode.applyAsInt(node) < required)
                .sorted()
                .toList();
        if (older.isEmpty() || groups.metadata().state().featureVersion() >= required) {
            return BackPressure.CLUSTER_CHANGE.error(text + "retry once every member has started");
        }
        ErrorDetails details = ErrorDetails.about("nodes " + older).withValues(required, active);
        return new GrapeException(ErrorCode.UNSUPPORTED_VERSION, details, text + "upgrade or remove nodes " + older);
    }
}
