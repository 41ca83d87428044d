package io.grape.durability.replica;

import com.lmax.disruptor.Sequence;
import io.grape.codecs.PurgeRequest;
import io.grape.common.FaultException;
import io.grape.durability.checkpoint.Checkpoint;
import io.grape.durability.checkpoint.CheckpointCounter;
import io.grape.durability.checkpoint.CheckpointDirectory;
import io.grape.durability.checkpoint.CheckpointFiles;
import io.grape.durability.checkpoint.CheckpointPolicy;
import io.grape.durability.checkpoint.CheckpointScheduler;
import io.grape.durability.checkpoint.CheckpointStep;
import io.grape.durability.checkpoint.CheckpointVerifier;
import io.grape.durability.checkpoint.CheckpointWriter;
import io.grape.durability.checkpoint.Checkpointer;
import io.grape.durability.checkpoint.GroupDirectories;
import io.grape.durability.checkpoint.MembershipTracker;
import io.grape.durability.checkpoint.PlatformCheckpointFiles;
import io.grape.durability.checkpoint.StoreOpener;
import io.grape.durability.compaction.CompactionScheduler;
import io.grape.durability.compaction.CompactionWindow;
import io.grape.durability.compaction.RetiredStores;
import io.grape.durability.recovery.CheckpointRecovery;
import io.grape.durability.snapshot.GroupSnapshots;
import io.grape.durability.snapshot.IndexExporter;
import io.grape.durability.snapshot.LogRetention;
import io.grape.durability.snapshot.SnapshotReceiver;
import io.grape.durability.snapshot.SnapshotWorker;
import io.grape.platform.Counters;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.SnapshotStore;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.pipeline.EntryApplier;
import io.grape.store.catalog.Catalog;
import io.grape.store.state.ReplicaStores;
import io.grape.store.state.StateMachine;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Entry point for one group's checkpoints, compaction and snapshots.
 *
 * <p>{@link #open} loads the latest checkpoint into the state machine. The caller then:
 *
 * <ol>
 *   <li>builds the Raft group with {@link #snapshots};
 *   <li>applies entries through {@link #applier};
 *   <li>wraps the apply agent with {@link #wrapApplyAgent};
 *   <li>runs {@link #newLogCompactionAgent} on the pipeline thread after the consensus agent.
 * </ol>
 *
 * <p>Close this object after those threads stop and before closing the stores.
 */
public final class GroupCheckpoints implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupCheckpoints.class);

    private final Setup setup;
    private final CheckpointDirectory directory;
    private final @Nullable Checkpoint recovered;
    private final DiscardedReplicas discarded;
    private final CompactionScheduler compactions;
    private final RetiredStores retiredStores;
    private final Checkpointer checkpointer;
    private final CheckpointVerifier verifier;
    private final SnapshotWorker worker;
    private final SnapshotReceiver receiver;
    private final LogRetention retention;
    private final GroupSnapshots snapshots;
    private final MembershipTracker members;
    private final Lock verificationLock = new ReentrantLock();
    private volatile boolean closed;
    private volatile LongSupplier applied = () -> 0;

    /**
     * Dependencies and settings of a group's checkpoints.
     *
     * @param machine empty state machine, which {@link #open} restores
     * @param initialMembers membership to use if no checkpoint exists
     * @param shared threads and buffers shared by all groups on the node
     * @param hasPeers whether corrupt state can be restored from another replica
     * @param onFailure receives fatal errors and stops the node
     * @param stepListener notified after each checkpoint step
     * @param name prefix for thread names
     */
    public record Setup(
            GroupDirectories directories,
            StateMachine machine,
            StoreOpener opener,
            Journal journal,
            GroupLog log,
            Membership initialMembers,
            CheckpointPolicy policy,
            CheckpointResources shared,
            boolean hasPeers,
            NanoClock clock,
            Consumer<Throwable> onFailure,
            CheckpointStep.Listener stepListener,
            String name) {
        CheckpointDirectory directory(CheckpointFiles files) {
            return new CheckpointDirectory(directories.manifests(), directories.collections(), files, stepListener);
        }
    }

    private GroupCheckpoints(Setup setup, CheckpointDirectory directory) {
        this.setup = setup;
        this.directory = directory;
        discarded = new DiscardedReplicas(setup.directories(), setup.log());
        ReplicaStores stores = setup.machine().stores();
        directory.damage().bind(stores::collections, stores.damagedDrops(), !setup.hasPeers());
        stores.setDamagePolicy(directory.damage());
        CheckpointRecovery recovery = new CheckpointRecovery(directory, setup.opener());
        recovered = recovery.recover(
                setup.machine(), setup.log(), setup.hasPeers() ? index -> startRepair(setup, discarded, index) : null);
        verifier = new CheckpointVerifier(recovered == null ? null : recovered.manifest(), directory);
        retiredStores = new RetiredStores(setup.shared().writers());
        stores.setDisposal(retiredStores);
        CompactionWindow window = CompactionWindow.of(
                setup.journal().config().nodeId(), setup.log().groupId());
        compactions = new CompactionScheduler(
                setup.machine(),
                setup.shared().pressure(),
                setup.opener(),
                directory,
                setup.clock(),
                retiredStores,
                window,
                setup.journal()::releaseFreeSegments);
        checkpointer = new Checkpointer(
                new CheckpointWriter(
                        directory,
                        verifier,
                        setup.journal()::writtenPosition,
                        setup.shared().pressure()),
                compactions::directories,
                recovered,
                this::onFailure,
                setup.clock(),
                setup.shared().writers(),
                setup.name());
        checkpointer.setDiskFullListener(stores.compactionRequests()::failAll);
        if (recovered != null) {
            long ageMs = System.currentTimeMillis() - directory.writtenAtMs(recovered.index());
            long durableAtNs = setup.clock().nanoTime() - TimeUnit.MILLISECONDS.toNanos(ageMs);
            checkpointer.counters().set(CheckpointCounter.DURABLE_AT_NS, durableAtNs);
        }
        worker = new SnapshotWorker(setup.name() + "-blocks", this::onFailure);
        receiver = new SnapshotReceiver(directory, recovery, checkpointer, worker, setup.clock());
        setup.machine().quarantine().setListener(this::onQuarantined);
        IndexExporter exporter = new IndexExporter(setup.machine(), directory);
        exporter.deleteCopies();
        retention = new LogRetention(
                setup.policy().trailing(), stores, setup.shared().retention());
        snapshots = new GroupSnapshots(
                checkpointer,
                receiver,
                setup.log().groupId(),
                directory,
                worker,
                exporter,
                setup.shared().sendLimiter(),
                setup.shared().blockCache(setup.journal().config().pipelineId()),
                retention,
                setup.machine().quarantine());
        members = new MembershipTracker(
                setup.machine(),
                recovered == null ? setup.initialMembers() : recovered.membership(),
                setup.journal().config().nodeId(),
                setup.log().groupId());
        trackDamage();
    }

    private void trackDamage() {
        int nodeId = setup.journal().config().nodeId();
        if (recovered != null) {
            directory.damage().onMembership(recovered.membership(), nodeId);
        }
        members.setListener(next -> directory.damage().onMembership(next, nodeId));
        verifier.findDamagedPoints();
    }

    private void onFailure(Throwable failure) {
        if (!setup.machine().quarantine().enterIfCorrupt(failure)) {
            setup.onFailure().accept(failure);
        }
    }

    /** Invalidates the checkpoints of corrupt stores. If there is no checkpoint to mark, startup replays the log. */
    private void onQuarantined(FaultException corruption, boolean affectsStores) {
        LOG.error(
                "Replica quarantined: node={} group={} error=\"{}\". Check the disk. {}",
                setup.journal().config().nodeId(),
                setup.log().groupId(),
                corruption.getMessage(),
                directory.damage().toleratesDamage()
                        ? "The group has no other replica; stop the node and salvage its data with 'grape recover'"
                        : "The replica is rebuilt once a majority of its group is healthy");
        if (!affectsStores) {
            return;
        }
        try {
            worker.execute(() -> directory.markCorrupt(corruption));
        } catch (RejectedExecutionException stopping) {
            // The directory of a deleted replica may already belong to its successor.
            if (!receiver.barrier().isStopRequested()) {
                directory.markCorrupt(corruption);
            }
        }
    }

    /** Durably marks the log as under repair, so that the lost state is fetched from peers. */
    private static void startRepair(Setup setup, DiscardedReplicas discarded, long index) {
        discarded.save(setup.journal().config());
        setup.log().beginRepair(index);
        setup.journal().flush();
        setup.journal().sync();
    }

    /**
     * Loads the latest checkpoint. If it is corrupt, the state is rebuilt from the full log if available, or
     * otherwise from peers while the replica is under repair.
     *
     * @throws io.grape.common.FaultException with {@code DATA_CORRUPT} if neither is possible
     */
    public static GroupCheckpoints open(Setup setup) {
        return open(setup, new PlatformCheckpointFiles());
    }

    static GroupCheckpoints open(Setup setup, CheckpointFiles files) {
        return new GroupCheckpoints(setup, setup.directory(files));
    }

    /** Returns whether the apply agent has been started. Thread-safe. */
    public boolean isStarted() {
        return receiver.barrier().isStarted();
    }

    /**
     * Makes the apply agent discard the stores when it is closed, instead of taking a final checkpoint, and returns whether
     * it has done so. Pipeline thread only.
     */
    public boolean tryStop() {
        snapshots.closeStream();
        receiver.barrier().requestStop();
        return receiver.barrier().isStopped();
    }

    /**
     * Waits for the readers and background tasks of a {@linkplain #tryStop stopped} replica, and deletes its files. The
     * log must have been reset durably, so that it never refers to deleted files.
     *
     * @param keepBlocks whether to keep the store files until a snapshot has reused their intact blocks
     */
    public void delete(boolean keepBlocks) {
        // Unlike a shutdown, this cannot give up on a task: the directories may be reused by the next replica.
        closed = true;
        checkpointer.beginShutdown();
        checkpointer.awaitSubmitted();
        verificationLock.lock();
        try {
            worker.awaitSubmitted();
            close();
        } finally {
            verificationLock.unlock();
        }
        Checkpoint last = newest();
        directory.discardAll(last == null ? 0 : last.index());
        if (!keepBlocks) {
            directory.delete();
        }
    }

    /** Schedules checksum verification of the recovered stores. A mismatch quarantines the replica. */
    public void verifyInBackground() {
        if (recovered != null) {
            setup.shared().verifiers().execute(this::verify);
        }
    }

    /** Schedules a check of the latest manifest file, which is rewritten from memory if it is corrupt. Thread-safe. */
    public void scrubManifest() {
        checkpointer.withNewest(checkpoint -> directory.rewriteIfCorrupt(checkpoint.manifest()));
    }

    private void verify() {
        verificationLock.lock();
        try {
            if (!closed) {
                verifier.verifyAll(bytes -> {
                    LockSupport.parkNanos(setup.shared().verificationPauseNs(bytes, System.nanoTime()));
                    return !closed;
                });
            }
        } catch (RuntimeException | Error ex) {
            if (!closed) {
                onFailure(ex);
            }
        } finally {
            verificationLock.unlock();
        }
    }

    /** Returns the snapshot store for the Raft core. */
    public SnapshotStore snapshots() {
        return snapshots;
    }

    /** Returns the applier for committed entries. */
    public EntryApplier applier() {
        return members;
    }

    /** Returns an agent that runs the apply agent and captures checkpoints between its duty cycles. */
    public Agent wrapApplyAgent(Agent applyAgent, Sequence appliedIndex) {
        StateMachine machine = setup.machine();
        applied = appliedIndex::get;
        var scheduler = new CheckpointScheduler(
                machine,
                members,
                setup.log(),
                checkpointer,
                setup.policy(),
                setup.journal()::writtenPosition,
                setup.clock());
        var maintenance = new StoreMaintenance(
                scheduler, compactions, retiredStores, directory.damage(), machine.stores(), setup.clock());
        return new ReplicaAgent(applyAgent, setup, appliedIndex, receiver.barrier(), members, verifier, maintenance);
    }

    /** Creates the agent that compacts the log after checkpoints. It must run on the pipeline thread. */
    public Agent newLogCompactionAgent(RaftGroup group) {
        // The snapshot marker is small, but the batch must keep enough space for the next Raft event.
        int minFreeBatchBytes = setup.journal().remainingBatchBytes() / 2;
        return new LogCompactionAgent(
                group, setup.journal(), setup.log(), snapshots, discarded, worker, setup.clock(), minFreeBatchBytes);
    }

    /** Requests a checkpoint as soon as possible. Thread-safe. */
    public void request() {
        checkpointer.request();
    }

    /**
     * Creates this replica's part of a purge. Thread-safe.
     *
     * @param metadata the node's replica of the metadata group
     */
    public ReplicaPurge newPurge(PurgeRequest request, GroupCheckpoints metadata) {
        IntPredicate isPurged = id -> id == request.collectionId()
                || metadata.setup.machine().catalog().byIdIncludingDropped(id) == null;
        return new ReplicaPurge(
                request, isPurged, setup, directory, checkpointer, compactions, () -> applied.getAsLong());
    }

    /** Returns the applied catalog. Thread-safe. */
    public Catalog<?> catalog() {
        return setup.machine().catalog();
    }

    /** Returns the counters. Thread-safe. */
    public Counters<CheckpointCounter> counters() {
        return checkpointer.counters();
    }

    /** Returns the latest durable checkpoint, or null. Thread-safe. */
    public @Nullable Checkpoint newest() {
        return checkpointer.newest();
    }

    @Override
    public void close() {
        closed = true;
        checkpointer.close();
        retiredStores.awaitAll();
        snapshots.closeStream();
        retention.release();
        worker.close();
        receiver.close();
        try {
            if (verificationLock.tryLock(1, TimeUnit.SECONDS)) {
                verificationLock.unlock();
            }
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }
}
