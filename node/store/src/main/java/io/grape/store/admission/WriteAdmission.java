package io.grape.store.admission;

import io.grape.codecs.BackPressure;
import io.grape.codecs.FeatureVersion;
import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.DropCollectionEncoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.PublishCollectionEncoder;
import io.grape.common.security.Principal;
import io.grape.engine.filter.Expiry;
import io.grape.model.log.BatchHeap;
import io.grape.model.rules.RequiredVersion;
import io.grape.model.update.Update;
import io.grape.model.update.UpdateCost;
import io.grape.model.update.Updates;
import io.grape.model.update.WriteExpiry;
import io.grape.platform.HotPath;
import io.grape.shards.ShardHash;
import io.grape.store.apply.Ownership;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.Collection;
import io.grape.store.catalog.ShardKeyAccess;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.ownership.ListedPoints;
import io.grape.store.ownership.OwnedShards;
import io.grape.store.request.Rejections;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The checks that a write passes on the leader before it enters the log, in order. The first that fails determines the
 * error. A new rule belongs here: it binds every client, and cannot change the meaning of a committed entry.
 *
 * <p>The checks read state that apply changes concurrently, so apply repeats those on which its outcome depends.
 */
public final class WriteAdmission {
    /** The table epoch of a retry, which must reach the log to learn the outcome of an earlier attempt. */
    private static final long CHECK_AT_APPLY_ONLY = 0;

    /** Returns {@code OK} or the error, which it may also throw as a {@link GrapeException}. */
    @FunctionalInterface
    private interface Check {
        ErrorCode test(ProposedWrite write);
    }

    private final HostedGroups groups;
    private final WriteLimits limits;
    private final FeatureGate features;
    private final StrictWrites strict;
    private final LongFunction<Principal> callers;
    private final ProposedWrite proposed = new ProposedWrite();
    private final List<Check> checks;

    /**
     * Creates the checks of a node.
     *
     * @param callers gives the caller of a session
     * @param access the check that writes share with reads: the scope of the caller's key and the operation's feature version
     */
    public WriteAdmission(
            HostedGroups groups,
            WriteLimits limits,
            FeatureGate features,
            LongFunction<Principal> callers,
            BiFunction<RequestView, HostedGroup, ErrorCode> access) {
        this.groups = groups;
        this.limits = limits;
        this.features = features;
        this.callers = callers;
        this.strict = new StrictWrites(groups, callers);
        this.checks = List.of(
                // May this replica accept a write from this caller?
                WriteAdmission::checkLeadership,
                write -> access.apply(write.request(), write.group()),
                write -> checkBackupHold(write.request(), write.group()),
                // Is the request valid?
                this::checkEnvelope,
                this::checkCollection,
                this::checkFeatureVersion,
                this::checkContents,
                // Can the group store it now?
                WriteAdmission::checkMigration,
                WriteAdmission::checkOwnership,
                write -> StorageAdmission.check(write, limits),
                write -> addsData(write.operation()) ? checkShare(write.request()) : ErrorCode.OK,
                this::setRetention,
                this::checkTime,
                // These spend an allowance, so they come last.
                WriteAdmission::checkIndexingBacklog,
                write -> strict.check(write.request(), write.group(), write.nowNs()));
    }

    /**
     * Continues the list for an {@code Update} that has passed {@link #check}. The admission thread calls this, because
     * decoding on the ingress thread would delay replication for all groups.
     *
     * @param onAccepted receives the operations once they have passed
     * @return the scan to run before the update is proposed, or null if it needs none
     * @throws GrapeException if the update must be rejected
     */
    public @Nullable CandidateScan checkOperations(
            RequestView request, HostedGroup group, Consumer<List<Update>> onAccepted) {
        Collection collection = group.data().catalog().live(request.collectionId());
        if (collection == null) {
            throw new GrapeException(ErrorCode.UNKNOWN_COLLECTION, Catalog.describeUnknown(request.collectionId()));
        }
        BatchHeap heap =
                UpdateChecks.heapShare(limits.heapBytes(), groups.dataGroups().size());
        List<Update> operations = UpdateChecks.decode(request, heap);
        ShardKeyAccess.authorizeUpdates(callers.apply(request.sessionId()), collection, operations);
        features.require(RequiredVersion.ofAll(operations, RequiredVersion::of), request, group);
        heap.add(UpdateCost.check(operations));
        UpdateChecks.checkFilters(operations, collection.schema());
        UpdateChecks.checkSchema(request, operations, collection);
        if (collection.matchesName(request.nameHash())) {
            operations.forEach(operation -> WriteExpiry.check(operation, collection.schema()));
        }
        DamageCheck.check(operations, collection, group.data());
        if (operations.stream().anyMatch(WriteAdmission::addsData)) {
            checkShare(request);
        }
        if (operations.stream()
                .anyMatch(operation -> addsData(operation) && Updates.filter(Updates.unwrapped(operation)) != null)) {
            StorageAdmission.awaitRoomForMatches(request, operations, collection, group.data());
        }
        strict.checkUpdate(request, group, operations);
        onAccepted.accept(operations);
        boolean needsScan = DamageCheck.mustVerifyMatches(operations, group.data())
                || operations.stream()
                        .map(operation -> Updates.filter(Updates.unwrapped(operation)))
                        .anyMatch(filter -> filter != null && !filter.isAll());
        return needsScan ? new CandidateScan(request, group, operations, heap.bytes()) : null;
    }

    @HotPath
    private static boolean addsData(Operation operation) {
        return operation == Operation.UPSERT
                || operation == Operation.IMPORT_ROWS
                || operation == Operation.CREATE_COLLECTION;
    }

    private static boolean addsData(Update operation) {
        return switch (Updates.unwrapped(operation)) {
            case Update.Delete _, Update.DeletePayload _, Update.ClearPayload _, Update.DeleteVectors _ -> false;
            case Update.KeyChange.DELETE, Update.KeyChange.SHRINK -> false;
            default -> true;
        };
    }

    /** Repeats the check of space for a write that has waited for a scan, while others used space. Ingress thread only. */
    public ErrorCode recheckStorage(RequestView request, HostedGroup group) {
        proposed.wrap(request, group, 0);
        // Without leadership the replica may have been deleted, and the pipeline rejects the write anyway.
        if (!group.status().isLeader() || !proposed.changesPoints() || !proposed.findCollection()) {
            return ErrorCode.OK;
        }
        if (proposed.listsPoints()) {
            proposed.readPoints();
        }
        return request.operation() == Operation.UPDATE
                ? StorageAdmission.setAllowance(proposed, limits)
                : StorageAdmission.check(proposed, limits);
    }

    /**
     * Runs the list, and returns {@code OK} or the error for the client. Ingress thread only.
     *
     * @param request afterwards a copy of its frame, if the leader has set fields such as the storage allowance
     */
    @HotPath
    public ErrorCode check(RequestView request, HostedGroup group, long nowNs) {
        proposed.wrap(request, group, nowNs);
        try {
            for (int i = 0; i < checks.size(); i++) {
                ErrorCode code = checks.get(i).test(proposed);
                if (code != ErrorCode.OK) {
                    return code;
                }
            }
        } catch (GrapeException rejection) {
            return request.reject(rejection);
        }
        group.state().pendingWrites().add(request.length());
        return ErrorCode.OK;
    }

    /** The other checks read local state, so a new leader must first apply the entries of earlier terms. */
    @HotPath
    private static ErrorCode checkLeadership(ProposedWrite write) {
        HostedGroup group = write.group();
        if (!group.status().isLeader()) {
            return ErrorCode.NOT_LEADER;
        }
        boolean isCurrent = group.appliedIndex().getAsLong() >= group.status().readyIndex();
        return isCurrent ? ErrorCode.OK : BackPressure.NEW_LEADER.reject(write.request());
    }

    /** Returns {@code OK} unless a backup holds writes back. A write that has waited since {@link #check} repeats this. */
    @HotPath
    public static ErrorCode checkBackupHold(RequestView request, HostedGroup group) {
        return group.state().writeHold().isActive() ? BackPressure.BACKUP.reject(request) : ErrorCode.OK;
    }

    @HotPath
    private ErrorCode checkEnvelope(ProposedWrite write) {
        RequestView request = write.request();
        if (request.length() > MessageLimits.MAX_ENTRY_BYTES) {
            return tooLarge(request);
        }
        if (write.listsPoints()) {
            if (request.hasShardKey() != ShardHash.isByKey(request.collectionId())) {
                return Rejections.shardingMismatch(request);
            }
            // There is no maximum count, because an atomic write may fill its entry.
            if (request.pointCount() == 0) {
                return Rejections.invalidBatchSize(
                        request, 0, "points", limits.node().maxBatchPoints());
            }
            write.readPoints();
        }
        return request.sequence() < 1
                ? Rejections.fieldTooSmall(request, "sequence", request.sequence(), 1)
                : ErrorCode.OK;
    }

    private static ErrorCode tooLarge(RequestView request) {
        return request.reject(
                ErrorCode.MESSAGE_TOO_LARGE,
                "the write needs one log entry of " + request.length() + " bytes, but the maximum is "
                        + MessageLimits.MAX_ENTRY_BYTES + "; use smaller payloads or vectors");
    }

    @HotPath
    private ErrorCode checkCollection(ProposedWrite write) {
        if (!write.changesPoints() || write.findCollection()) {
            return ErrorCode.OK;
        }
        return groups.isCollectionPropagating(write.group(), write.request().collectionId())
                ? BackPressure.CATALOG_CHANGE.reject(write.request())
                : Rejections.unknownCollection(write.request());
    }

    @HotPath
    private ErrorCode checkFeatureVersion(ProposedWrite write) {
        int required = write.group().state().handlers().requiredVersion(write.request());
        return features.check(required, write.request(), write.group());
    }

    /** Only the operation's handler can read the fields that are specific to its message. */
    @HotPath
    private ErrorCode checkContents(ProposedWrite write) {
        return write.group().state().handlers().validate(write.request(), limits.node());
    }

    @HotPath
    private ErrorCode checkShare(RequestView request) {
        Principal caller = callers.apply(request.sessionId());
        if (caller.isScoped()) {
            StorageAdmission.checkShare(caller, groups.dataGroups(), limits);
        }
        return ErrorCode.OK;
    }

    /** Apply has neither a clock nor a configuration, so an entry that drops a collection carries both from the leader. */
    private ErrorCode setRetention(ProposedWrite write) {
        if (write.operation() != Operation.DROP_COLLECTION && write.operation() != Operation.PUBLISH_COLLECTION) {
            return ErrorCode.OK;
        }
        long nowMs = limits.resources().wallClock().time();
        if (nowMs == 0) {
            return Rejections.unknownTime(write.request());
        }
        if (write.operation() == Operation.DROP_COLLECTION) {
            new DropCollectionEncoder()
                    .wrap(write.request().detach(), MessageHeaderEncoder.ENCODED_LENGTH)
                    .droppedAtMs(nowMs)
                    .retentionMs(limits.node().dropRetentionMs());
        } else {
            new PublishCollectionEncoder()
                    .wrap(write.request().detach(), MessageHeaderEncoder.ENCODED_LENGTH)
                    .droppedAtMs(nowMs)
                    .retentionMs(limits.node().dropRetentionMs());
        }
        return ErrorCode.OK;
    }

    /** Replicas agree on which points have expired for a write by the time in its entry, which must then be that of a majority. */
    @HotPath
    private ErrorCode checkTime(ProposedWrite write) {
        boolean needsTime = (write.listsPoints() || write.operation() == Operation.UPDATE)
                && write.collection().schema().expiryField() != null
                && write.group().state().featureVersion() >= FeatureVersion.V6;
        return needsTime && limits.expiryClock().time() == Expiry.NO_TIME
                ? Rejections.unknownTime(write.request())
                : ErrorCode.OK;
    }

    /** Slows down the writes to a shard that changes faster than its migration can copy it. */
    @HotPath
    private static ErrorCode checkMigration(ProposedWrite write) {
        if (!write.changesPoints()) {
            return ErrorCode.OK;
        }
        OwnedShards shards = write.group().data().shards();
        return !shards.throttled().isEmpty() && reachesThrottledShard(write, shards)
                ? BackPressure.MIGRATION.reject(write.request())
                : ErrorCode.OK;
    }

    private static boolean reachesThrottledShard(ProposedWrite write, OwnedShards shards) {
        if (write.listsPoints()) {
            ListedPoints points = write.points();
            return IntStream.range(0, points.count())
                    .anyMatch(i -> shards.throttled().contains(points.shard(i, shards)));
        }
        // The ids of imported rows are not read before the log, so they are assumed to reach every shard.
        return write.operation() != Operation.UPDATE
                || shards.throttled().containsAny(Ownership.shardsOf(write.request()));
    }

    @HotPath
    private static ErrorCode checkOwnership(ProposedWrite write) {
        RequestView request = write.request();
        ErrorCode code = ErrorCode.OK;
        if (write.operation() == Operation.UPDATE) {
            code = Ownership.check(
                    request, Ownership.shardsOf(request), write.group().data().shards());
        } else if (write.listsPoints() && request.tableEpoch() != CHECK_AT_APPLY_ONLY) {
            code = Ownership.check(write.points(), write.group().data().shards());
        }
        // After NOT_OWNER, the client sends a checked write with a new sequence number. The log must
        // therefore record that outcome, or another attempt that is in transit could be applied as well.
        return code == ErrorCode.NOT_OWNER && request.isChecked() ? ErrorCode.OK : code;
    }

    @HotPath
    private static ErrorCode checkIndexingBacklog(ProposedWrite write) {
        int points = write.pointsToIndex();
        return points > 0 && write.collection().store().shouldThrottle(points)
                ? BackPressure.INDEXING.reject(write.request())
                : ErrorCode.OK;
    }
}
