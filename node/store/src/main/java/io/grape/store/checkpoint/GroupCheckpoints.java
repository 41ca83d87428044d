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
 * Checkpoints, compaction and snapshots of one group: the parts of this package, wired.
 *
 * <p>{@link #open} loads the newest checkpoint into the state machine; then the owner builds the group on {@link #snapshots},
 * puts {@link #applier} before the state machine, {@link #applySide} around the apply agent, and {@link #pipelineSide} on the
 * pipeline's thread behind the consensus agent. Close it after those threads and before the stores.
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
     * Where a group's files lie.
     *
     * @param manifests   the group's manifests
     * @param collections the group's stores, a directory each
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

    /** What is damaged is taken from the other members; durable before anything else is done. */
    private static void beginAnew(Setup setup, long index) {
        setup.log().beginRepair(index);
        setup.journal().flush();
        setup.journal().force();
    }

    /**
     * Loads the newest checkpoint. One that is damaged is replaced by the log, where that holds everything, or by the peers'
     * state: the group is under repair until it has that.
     *
     * @throws io.grape.codecs.FaultException DATA_CORRUPT, naming file, offset, expected and actual
     */
    public static GroupCheckpoints open(Setup setup) {
        return open(setup, new PlatformCheckpointFiles());
    }

    static GroupCheckpoints open(Setup setup, CheckpointFiles files) {
        return new GroupCheckpoints(setup, setup.directory(files));
    }

    /** Returns the index that the state machine was brought to; 0 without a checkpoint. */
    public long recoveredIndex() {
        return recovered == null ? 0 : recovered.index();
    }

    /** The group has left this node: what it lacks here is no damage, until it comes back. */
    public void left() {
        checkpointer.counters().left();
    }

    /** Has the recovered stores compared with their checksums when it is their turn; a difference stops the node. */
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

    /** Returns what the consensus core is built on. */
    public SnapshotStore snapshots() {
        return snapshots;
    }

    /** Returns what committed entries are applied to. */
    public EntryApplier applier() {
        return members;
    }

    /** Returns the agent that runs the apply agent and captures checkpoints beside it. */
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

    /** Returns the agent that compacts the log behind checkpoints; it runs on the pipeline's thread. */
    public Agent pipelineSide(RaftGroup group) {
        return new CompactionAgent(
                group, setup.journal(), setup.log(), snapshots, setup.clock());
    }

    /** Asks for a checkpoint as soon as one can be taken. Any thread. */
    public void request() {
        checkpointer.request();
    }

    /** Returns the counters. Any thread. */
    public CheckpointCounters counters() {
        return checkpointer.counters();
    }

    /** Returns the newest durable checkpoint, or null. Any thread. */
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
