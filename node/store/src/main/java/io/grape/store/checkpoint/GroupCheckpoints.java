package io.grape.store.checkpoint;

import com.lmax.disruptor.Sequence;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.core.SnapshotStore;
import io.grape.raft.core.membership.Membership;
import io.grape.raft.journal.GroupLog;
import io.grape.raft.journal.Journal;
import io.grape.raft.pipeline.EntryApplier;
import io.grape.store.state.StateMachine;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * Entry point for one group's checkpoints, compaction and snapshots.
 *
 * <p>{@link #open} loads the latest checkpoint into the state machine. The caller then:
 *
 * <ol>
 *   <li>builds the Raft group with {@link #snapshots};
 *   <li>applies entries through {@link #applier};
 *   <li>wraps the apply agent with {@link #applySide};
 *   <li>runs {@link #pipelineSide} on the pipeline thread after the consensus agent.
 * </ol>
 *
 * <p>Close this object after those threads stop and before closing the stores.
 */
public final class GroupCheckpoints implements AutoCloseable {
    private final Setup setup;
    private final @Nullable Checkpoint recovered;
    private final StoreRenewals renewals;
    private final LeavingStores leaving;
    private final Checkpointer checkpointer;
    private final CheckpointVerifier verification;
    private final SnapshotWorker worker;
    private final SnapshotReceiver receiver;
    private final GroupSnapshots snapshots;
    private final MembershipTracker members;
    private final Lock verifying = new ReentrantLock();
    private volatile boolean closed;

    /**
     * The locations of a group's files.
     *
     * @param manifests directory of the checkpoint manifests
     * @param collections parent of the store directories
     */
    public record Directories(Path manifests, Path collections) {}

    /**
     * Dependencies and settings of a group's checkpoints.
     *
     * @param machine empty state machine, which {@link #open} restores
     * @param firstMembers membership to use if no checkpoint exists
     * @param shared threads and buffers shared by all groups on the node
     * @param hasPeers whether corrupt state can be restored from another replica
     * @param onFailure receives fatal errors and stops the node
     * @param steps notified after each checkpoint step
     * @param name prefix for thread names
     */
    public record Setup(
            Directories directories,
            StateMachine machine,
            StoreOpener opener,
            Journal journal,
            GroupLog log,
            Membership firstMembers,
            CheckpointPolicy policy,
            CheckpointResources shared,
            boolean hasPeers,
            NanoClock clock,
            Consumer<Throwable> onFailure,
            CheckpointStep.Listener steps,
            String name) {
        CheckpointDirectory directory(CheckpointFiles files) {
            return new CheckpointDirectory(directories.manifests(), directories.collections(), files, steps);
        }
    }

    private GroupCheckpoints(Setup setup, CheckpointDirectory directory) {
        this.setup = setup;
        CheckpointRecovery recovery = new CheckpointRecovery(directory, setup.opener());
        recovered = recovery.recover(
                setup.machine(), setup.log(), setup.hasPeers() ? index -> beginAnew(setup, index) : null);
        verification = new CheckpointVerifier(recovered == null ? null : recovered.manifest(), directory);
        leaving = new LeavingStores(setup.shared().writers());
        setup.machine().disposeBy(leaving);
        CopyTurn turn =
                CopyTurn.of(setup.journal().config().nodeId(), setup.log().groupId());
        renewals = new StoreRenewals(setup.machine(), setup.opener(), directory, setup.clock(), leaving, turn);
        checkpointer = new Checkpointer(
                new CheckpointWriter(directory, verification, setup.steps(), setup.journal()::writtenPosition),
                renewals::directories,
                recovered,
                setup.onFailure(),
                setup.clock(),
                setup.shared().writers(),
                setup.name());
        if (recovered != null) {
            long age = System.currentTimeMillis() - directory.writtenAtMs(recovered.index());
            checkpointer.counters().durableSince(setup.clock().nanoTime() - TimeUnit.MILLISECONDS.toNanos(age));
        }
        worker = new SnapshotWorker(setup.name() + "-blocks", setup.onFailure());
        receiver = new SnapshotReceiver(directory, recovery, checkpointer, worker, setup.steps(), setup.clock());
        snapshots = new GroupSnapshots(
                checkpointer,
                receiver,
                setup.log().groupId(),
                        directory,
                        worker,
                        setup.shared().sending(),
                        setup.shared().blocks(),
                setup.policy().trailing(),
                setup.steps());
        members = new MembershipTracker(
                setup.machine(), recovered == null ? setup.firstMembers() : recovered.membership());
    }

    /** Durably marks the log as under repair, so that the lost state is fetched from peers. */
    private static void beginAnew(Setup setup, long index) {
        setup.log().beginRepair(index);
        setup.journal().flush();
        setup.journal().force();
    }

    /**
     * Loads the latest checkpoint. If it is corrupt, the state is rebuilt from the full log if available, or
     * otherwise from peers while the replica is under repair.
     *
     * @throws io.grape.codecs.FaultException with {@code DATA_CORRUPT} if neither is possible
     */
    public static GroupCheckpoints open(Setup setup) {
        return open(setup, new PlatformCheckpointFiles());
    }

    static GroupCheckpoints open(Setup setup, CheckpointFiles files) {
        return new GroupCheckpoints(setup, setup.directory(files));
    }

    /** Returns the index of the recovered checkpoint, or 0 if there was none. */
    public long recoveredIndex() {
        return recovered == null ? 0 : recovered.index();
    }

    /** Records that this node was removed from the group, so that the empty replica is not reported as under repair. */
    public void left() {
        checkpointer.counters().left();
    }

    /** Schedules checksum verification of the recovered stores. A mismatch stops the node. */
    public void verifyInBackground() {
        if (recovered != null) {
            setup.shared().verifiers().execute(this::verify);
        }
    }

    private void verify() {
        verifying.lock();
        try {
            if (!closed) {
                verification.verifySlowly(() -> closed);
            }
        } catch (RuntimeException | Error ex) {
            if (!closed) {
                setup.onFailure().accept(ex);
            }
        } finally {
            verifying.unlock();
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
    public Agent applySide(Agent apply, Sequence applied) {
        return new CheckpointAgent(
                apply,
                setup.machine(), members, setup.log(), applied,
                checkpointer,
                renewals,
                leaving,
                setup.policy(),
                        setup.journal()::writtenPosition,
                        setup.clock(),
                        setup.steps(),
                        verification);
    }

    /** Creates the agent that compacts the log after checkpoints. It must run on the pipeline thread. */
    public Agent pipelineSide(RaftGroup group) {
        return new CompactionAgent(
                group, setup.journal(), setup.log(), snapshots, setup.clock());
    }

    /** Requests a checkpoint as soon as possible. Thread-safe. */
    public void request() {
        checkpointer.request();
    }

    /** Returns the counters. Thread-safe. */
    public CheckpointCounters counters() {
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
        leaving.awaitAll();
        snapshots.closeStream();
        worker.close();
        receiver.close();
        try {
            if (verifying.tryLock(1, TimeUnit.SECONDS)) {
                verifying.unlock();
            }
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }
}
