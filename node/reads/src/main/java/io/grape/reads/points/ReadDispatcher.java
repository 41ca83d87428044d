package io.grape.reads.points;

import io.grape.codecs.BackPressure;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.store.catalog.Collection;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.request.DamagedPoints;
import io.grape.store.request.Rejections;
import io.grape.vectors.model.DamagedPointException;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.util.function.Function;

/** Passes each read to the handler of its operation, and converts storage failures to errors. Not thread-safe. */
record ReadDispatcher(HostedGroups groups, Function<Operation, ReadHandler> handlers) implements ReadExecutor {
    @Override
    @HotPath
    public ErrorCode execute(RequestView request, int groupId, ReadMeter meter) {
        HostedGroup group = groups.get(groupId);
        if (group == null
                || (group.appliedIndex().getAsLong() < group.minReadIndex()
                        && request.operation() != Operation.STATUS)) {
            return ErrorCode.NOT_LEADER;
        }
        if (group.isQuarantined() && request.operation() != Operation.STATUS) {
            return groups.rejectQuarantined(request, group);
        }
        try {
            return handlers.apply(request.operation()).execute(request, group, meter);
        } catch (DamagedPointException damage) {
            Collection collection = group.state().stores().collections().live(request.collectionId());
            if (collection == null) {
                return Rejections.unknownCollection(request);
            }
            throw DamagedPoints.error(collection, damage);
        } catch (RuntimeException e) {
            if (group.state().quarantine().enterIfCorrupt(e)) {
                return groups.rejectQuarantined(request, group);
            }
            if (!(e instanceof VectorsException failure && failure.reason() == Reason.STORE_CLOSED)) {
                throw e instanceof VectorsException invalid ? asRejection(invalid) : e;
            }
            // The collection was dropped, or its store was replaced, after the handler looked it up.
            boolean exists = group.state().stores().collections().live(request.collectionId()) != null;
            return exists ? BackPressure.REPLICA_BUSY.reject(request) : Rejections.unknownCollection(request);
        }
    }

    /** The store validates the query, so that both message families get the same error. */
    private static RuntimeException asRejection(VectorsException failure) {
        return switch (failure.reason()) {
            case INVALID_VECTOR ->
                new GrapeException(ErrorCode.NOT_FINITE, "the query is invalid: " + failure.getMessage(), failure);
            case INVALID_EF -> new GrapeException(ErrorCode.INVALID_EF, String.valueOf(failure.getMessage()), failure);
            default -> failure;
        };
    }
}
