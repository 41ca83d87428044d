package io.grape.durability.replica;

import io.grape.codecs.GrapeException;
import io.grape.codecs.PurgeRequest;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.durability.checkpoint.CheckpointDirectory;
import io.grape.durability.checkpoint.Checkpointer;
import io.grape.durability.compaction.CompactionScheduler;
import io.grape.shards.ShardCoverage;
import io.grape.store.apply.DataStateMachine;
import io.grape.store.catalog.Collection;
import io.grape.store.ownership.ReadableShards;
import io.grape.store.state.ReplicaStores;
import io.grape.store.storage.CompactionRequests;
import io.grape.store.storage.CompactionRequests.Mode;
import io.grape.store.storage.PurgeProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One replica's part of a purge: copies the live points to a new store, and checks that checkpoints have deleted the other
 * files. Not thread-safe, but runs concurrently with the replica's threads.
 */
public final class ReplicaPurge {
    private final @Nullable Long requiredIndex;
    private final IntPredicate isPurged;
    private final GroupCheckpoints.Setup setup;
    private final ReplicaStores stores;
    private final CheckpointDirectory directory;
    private final Checkpointer checkpointer;
    private final CompactionScheduler compactions;
    private final LongSupplier appliedIndex;
    private final long installedSnapshots;
    private final String name;

    /** The collection of each unfinished compaction, by request id. */
    private final Map<Long, Integer> pending = new HashMap<>();

    private boolean isStarted;
    private long startIndex;

    /** @param isPurged selects the collections to rewrite; a group without shards may still have a removed one */
    ReplicaPurge(
            PurgeRequest request,
            IntPredicate isPurged,
            GroupCheckpoints.Setup setup,
            CheckpointDirectory directory,
            Checkpointer checkpointer,
            CompactionScheduler compactions,
            LongSupplier appliedIndex) {
        this.requiredIndex = request.indexByGroup().get(setup.log().groupId());
        this.isPurged = isPurged;
        this.setup = setup;
        this.stores = setup.machine().stores();
        this.directory = directory;
        this.checkpointer = checkpointer;
        this.compactions = compactions;
        this.appliedIndex = appliedIndex;
        this.installedSnapshots = checkpointer.counters().get(CheckpointCounter.INSTALLED);
        this.name = "group " + setup.log().groupId();
    }

    /** Returns whether a snapshot has been installed since, which may come from a replica that was not purged yet. */
    public boolean isOutdated() {
        return checkpointer.counters().get(CheckpointCounter.INSTALLED) != installedSnapshots;
    }

    /** Returns whether a checkpoint is being written. */
    public boolean isCheckpointing() {
        return !checkpointer.isIdle();
    }

    /**
     * Starts or polls the rewriting of the stores.
     *
     * @throws GrapeException if a compaction has failed
     */
    public PurgeProgress rewrite() {
        if (setup.machine().quarantine().isActive()) {
            return PurgeProgress.waiting(name + " is quarantined as damaged (wait for its repair)");
        }
        if (!isStarted) {
            String obstacle = findObstacle();
            if (obstacle != null) {
                return PurgeProgress.waiting(name + " " + obstacle);
            }
            start();
        }
        pending.entrySet().removeIf(entry -> isCompacted(entry.getKey(), entry.getValue()));
        return pending.isEmpty() ? PurgeProgress.DONE : new PurgeProgress(List.of(name + " is being compacted"), true);
    }

    /** A migration that begins after this check copies only rows that are live by then. */
    private @Nullable String findObstacle() {
        long applied = appliedIndex.getAsLong();
        long required = Math.max(Objects.requireNonNullElse(requiredIndex, 0L), checkpointer.newestIndex());
        if (applied < required) {
            return "has applied " + applied + " of " + required + " log entries (wait until it has caught up)";
        }
        if (setup.machine() instanceof DataStateMachine data) {
            ReadableShards shards = data.shards().readableShards();
            if (requiredIndex == null && !shards.coverage().equals(ShardCoverage.NONE)) {
                return "is being added or retired (wait for the rebalance)";
            }
            boolean isExporting = IntStream.range(0, data.shards().shardCount())
                    .anyMatch(shard ->
                            data.shards().views(shard).source().ownership().exporting() != 0);
            if (isExporting || !shards.hidden().isEmpty()) {
                return "holds copies of migrating shards (wait for the rebalance, or pause it)";
            }
        }
        return null;
    }

    private void start() {
        isStarted = true;
        startIndex = appliedIndex.getAsLong();
        for (Collection collection : stores.collections().allIncludingDropped()) {
            if (isPurged.test(collection.id())) {
                pending.put(new SecureRandom().nextLong(), collection.id());
            }
        }
        if (startIndex > 0) {
            // Installing a snapshot leaves the previous files to the next checkpoint.
            compactions.requestCheckpoint();
        }
    }

    private boolean isCompacted(long requestId, int collectionId) {
        CompactionRequests requests = stores.compactionRequests();
        CompletableFuture<Boolean> outcome = Objects.requireNonNullElseGet(
                        requests.find(requestId), () -> requests.submit(requestId, collectionId, Mode.PURGE, 0))
                .outcome();
        boolean isDone = outcome.isDone();
        if (outcome.isCompletedExceptionally()) {
            throw (GrapeException) outcome.exceptionNow();
        }
        return isDone;
    }

    /** Erases earlier definitions, and reports the files that may still hold deleted data. Call after {@link #rewrite} is done. */
    public PurgeProgress findRemains() throws IOException {
        List<String> remaining = new ArrayList<>();
        if (Files.exists(setup.directories().discarded())) {
            remaining.add(setup.directories().discarded() + " was set aside as damaged (wait for the repair)");
        }
        for (int id : stores.history().archivedCollections()) {
            if (isPurged.test(id) && stores.collections().byIdIncludingDropped(id) == null) {
                remaining.add(setup.directories().history().resolve(Integer.toString(id)) + " is being deleted");
            }
        }
        List<Path> files = directory.listForPurge(startIndex, id -> !isPurged.test(id));
        Set<String> active = compactions.activeDirectories();
        String holder = stores.pins().isEmpty()
                ? " is kept until a snapshot transfer or checkpoint has finished"
                : " is pinned by a backup, snapshot, copy or export (wait until it ends, or for a minute if it was killed)";
        for (Path file : files) {
            if (!active.contains(file.getFileName().toString())) {
                remaining.add(file + holder);
            }
        }
        // The checkpoint saves the marks that precede the purge.
        if (checkpointer.newestIndex() >= startIndex) {
            stores.history().eraseDefinitions(isPurged);
        } else if (remaining.isEmpty()) {
            remaining.add(name + " awaits a checkpoint");
        }
        return new PurgeProgress(remaining, !remaining.isEmpty() && isCheckpointing());
    }
}
