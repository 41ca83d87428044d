package io.grape.node;

import io.grape.codecs.GrapeException;
import io.grape.codecs.PurgeRequest;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.durability.replica.GroupCheckpoints;
import io.grape.durability.replica.ReplicaPurge;
import io.grape.platform.file.DurableFile;
import io.grape.raft.journal.Journal;
import io.grape.raft.journal.JournalErasure;
import io.grape.raft.journal.JournalRebuild;
import io.grape.raft.journal.segment.SegmentPool;
import io.grape.reads.control.Purger;
import io.grape.store.catalog.Catalog;
import io.grape.store.group.HostedGroups;
import io.grape.store.storage.PurgeProgress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Erases deleted data from a node: rewrites the stores, erases the journals, and then looks for files that remain.
 *
 * <p>A purge advances only while its client polls, and nothing about it is durable. After a restart, the next poll starts it
 * again. Every poll repeats the final checks, because a peer that is not purged yet may send the data back. Thread-safe.
 */
final class NodePurger implements Purger {
    private static final Logger LOG = LoggerFactory.getLogger(NodePurger.class);
    private static final int MAX_RUNS = 64;
    private static final long FORGET_AFTER_NS = TimeUnit.MINUTES.toNanos(1);

    private final DataDirectory data;
    private final Supplier<Map<Integer, GroupCheckpoints>> openReplicas;
    private final List<Journal> journals;
    private final SequencedMap<PurgeRequest, Run> runs = new LinkedHashMap<>();

    NodePurger(DataDirectory data, Supplier<Map<Integer, GroupCheckpoints>> openReplicas, List<Journal> journals) {
        this.data = data;
        this.openReplicas = openReplicas;
        this.journals = journals;
    }

    @Override
    public synchronized PurgeProgress poll(PurgeRequest request) {
        if (request.isConfirmation()) {
            if (runs.values().stream()
                    .noneMatch(run -> run.isFinished && run.request.requestId() == request.requestId())) {
                throw new GrapeException(
                        ErrorCode.BAD_REQUEST, "this node has not finished the purge, or has restarted since");
            }
            return PurgeProgress.DONE;
        }
        long nowNs = System.nanoTime();
        if (runs.size() == MAX_RUNS && !runs.containsKey(request)) {
            // Forgetting a run in progress would restart it, and so none might ever finish.
            Run oldest = runs.firstEntry().getValue();
            if (!oldest.isFinished && nowNs - oldest.polledNs < FORGET_AFTER_NS) {
                return PurgeProgress.waiting(MAX_RUNS + " purges are running, which is the maximum");
            }
            runs.pollFirstEntry();
        }
        Run run = runs.computeIfAbsent(request, Run::new);
        run.polledNs = nowNs;
        runs.putLast(request, run);
        try {
            return run.advance();
        } catch (IOException | UncheckedIOException ex) {
            // The directory of a replica that has moved may disappear at any time.
            return PurgeProgress.waiting("its files cannot be checked: " + ex);
        }
    }

    private final class Run {
        private final PurgeRequest request;
        private final Map<GroupCheckpoints, ReplicaPurge> replicas = new LinkedHashMap<>();
        private final Map<Journal, JournalErasure> erasures = new HashMap<>();
        private long polledNs;
        private boolean isFinished;

        Run(PurgeRequest request) {
            this.request = request;
        }

        PurgeProgress advance() throws IOException {
            Map<Integer, GroupCheckpoints> open = openReplicas.get();
            track(open);
            PurgeProgress progress = PurgeProgress.of(
                    replicas.values().stream().map(ReplicaPurge::rewrite).toList());
            if (progress.isDone()) {
                progress = PurgeProgress.of(journals.stream().map(this::erase).toList());
            }
            if (progress.isDone()) {
                progress = findRemains(open.keySet());
            }
            if (progress.isDone()) {
                Catalog<?> catalog =
                        Objects.requireNonNull(open.get(HostedGroups.METADATA)).catalog();
                progress = new SnapshotRemains(data.snapshots(), catalog, request).check();
            }
            if (progress.isDone() && !isFinished) {
                syncDeletions(open.keySet());
                isFinished = true;
                LOG.info("Purge finished on this node: run={}", Long.toHexString(request.requestId()));
            }
            return progress;
        }

        /** Starts over for each replica that is new or has installed a snapshot. */
        private void track(Map<Integer, GroupCheckpoints> open) {
            replicas.keySet().retainAll(Set.copyOf(open.values()));
            replicas.values().removeIf(ReplicaPurge::isOutdated);
            GroupCheckpoints metadata = Objects.requireNonNull(open.get(HostedGroups.METADATA));
            for (GroupCheckpoints replica : open.values()) {
                if (!replicas.containsKey(replica)) {
                    replicas.put(replica, replica.newPurge(request, metadata));
                    erasures.clear();
                    isFinished = false;
                }
            }
        }

        private PurgeProgress erase(Journal journal) {
            JournalErasure.Step step =
                    erasures.computeIfAbsent(journal, Journal::newErasure).poll();
            if (step == JournalErasure.Step.DONE) {
                return PurgeProgress.DONE;
            }
            String need = switch (step) {
                case ROLL -> "a new segment (check the free disk space)";
                case ERASE -> "its old segments deleted (check the disk)";
                default ->
                    "a checkpoint of every group (check the free disk space, and wait for repairs and snapshot transfers)";
            };
            boolean isWorking = journal.segmentAvailability() == SegmentPool.Availability.PREPARING
                    || replicas.values().stream().anyMatch(ReplicaPurge::isCheckpointing);
            return new PurgeProgress(
                    List.of("the journal in " + journal.config().directory() + " needs " + need), isWorking);
        }

        private PurgeProgress findRemains(Set<Integer> openGroups) throws IOException {
            List<PurgeProgress> parts = new ArrayList<>();
            List<Path> damaged = new ArrayList<>(data.damagedJournals());
            journals.stream()
                    .map(journal -> journal.config().directory().resolve(JournalRebuild.UNFINISHED))
                    .filter(Files::exists)
                    .forEach(damaged::add);
            damaged.forEach(path -> parts.add(
                    PurgeProgress.waiting(path + " was set aside as damaged (delete it once the node is ready)")));
            for (int groupId : data.groupIds()) {
                if (!openGroups.contains(groupId)) {
                    parts.add(PurgeProgress.waiting("the replica of group " + groupId + " is being moved or repaired"));
                }
            }
            for (ReplicaPurge replica : replicas.values()) {
                parts.add(replica.findRemains());
                if (replica.isOutdated()) {
                    parts.add(PurgeProgress.waiting("a replica has just installed a snapshot"));
                }
            }
            return PurgeProgress.of(parts);
        }

        /** Keeps a power failure from bringing the deleted files back. */
        private void syncDeletions(Set<Integer> openGroups) throws IOException {
            for (int groupId : openGroups) {
                DurableFile.syncDirectory(data.directories(groupId).collections());
                DurableFile.syncDirectory(data.directories(groupId).manifests());
            }
            for (Journal journal : journals) {
                DurableFile.syncDirectory(journal.config().directory());
            }
        }
    }
}
