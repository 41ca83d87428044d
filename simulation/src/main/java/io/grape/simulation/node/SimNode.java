package io.grape.simulation.node;

import io.grape.cluster.metadata.ClusterState;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.node.assembly.ReplicaLifecycle;
import io.grape.raft.core.RaftGroup;
import io.grape.raft.journal.GroupLog;
import io.grape.server.EndpointAnnouncer;
import io.grape.shards.ShardTable;
import io.grape.simulation.world.LocalClock;
import io.grape.simulation.world.VirtualClock;
import io.grape.simulation.world.VirtualDisk;
import io.grape.simulation.world.VirtualNetwork;
import io.grape.store.group.HostedGroup;
import io.grape.store.state.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated machine with a disk, a clock and at most one node process.
 *
 * <p>Each duty cycle runs the process's agents in a seeded random order and skips some, to model thread scheduling on
 * a loaded machine.
 */
public final class SimNode {
    /** Agents run in a uniformly random order, and each is skipped in one cycle out of eight. */
    private static final int AGENT_COUNT = 6;

    static final String INJECTED_CORRUPTION = "injected corruption";
    private static final int SKIP_ONE_IN = 8;
    private static final long NO_SESSION = -1;

    /** The lifecycle state of a node. */
    public enum State {
        /** The process is running. */
        UP,
        /** The process is stopped and can be started. */
        DOWN,
        /** Startup failed because the disk is corrupt; manual repair would be required. */
        CORRUPT
    }

    private final int nodeId;
    private final SplittableRandom random;
    private final VirtualDisk disk;
    private final LocalClock clock;
    private final List<SimSnapshotStore> snapshots = new ArrayList<>();
    private final VirtualClock globalClock;
    private final NodeProcess.Environment environment;
    private final int[] agentOrder = new int[AGENT_COUNT];
    private State state = State.DOWN;
    private long incarnation;
    private long wipes;
    private int port = NodeSettings.FIRST_PORT;

    /** How often the node has moved, according to its disk. */
    private int moves;

    private long pausedUntilNs;
    private @Nullable NodeProcess process;
    private long earlierFollowerReads;

    /**
     * Creates a stopped node.
     *
     * @param random source of randomness used only by this node
     */
    public SimNode(
            NodeSettings settings,
            int nodeId,
            VirtualClock globalClock,
            EpochClock wallClock,
            VirtualNetwork network,
            NodeObserver observer,
            ReplicaTracer tracer,
            SplittableRandom random) {
        this.nodeId = nodeId;
        this.random = random;
        this.globalClock = globalClock;
        this.disk = new VirtualDisk(settings.diskBytes(), random.split());
        this.clock = new LocalClock(globalClock, random.nextLong(1L << 50));
        for (int groupId = 0; groupId <= settings.maxGroups(); groupId++) {
            snapshots.add(new SimSnapshotStore());
        }
        this.environment = new NodeProcess.Environment(
                settings,
                nodeId,
                disk,
                snapshots,
                new SimStores(settings.mappedStores(), globalClock),
                clock,
                wallClock,
                network,
                observer,
                tracer);
        if (settings.defect() == Defect.DISK_IGNORES_SYNC) {
            disk.ignoreSyncs();
        }
        for (int i = 0; i < AGENT_COUNT; i++) {
            agentOrder[i] = i;
        }
    }

    /**
     * Starts the process.
     *
     * @return the startup failure, or null if the process is running
     */
    public @Nullable FaultException start() {
        if (state == State.UP) {
            return null;
        }
        try {
            incarnation++;
            process = new NodeProcess(environment, storageId(), incarnation, self(), random);
            state = State.UP;
            pausedUntilNs = 0;
            return null;
        } catch (FaultException fault) {
            if (fault.code() == ErrorCode.DATA_CORRUPT) {
                state = State.CORRUPT;
            }
            return fault;
        }
    }

    /**
     * Terminates the process abruptly.
     *
     * @param powerLoss true for a power loss, false for a process kill, which preserves the page cache
     */
    public void crash(boolean powerLoss) {
        earlierFollowerReads = followerReads();
        process = null;
        environment.stores().discardAll();
        if (state == State.UP) {
            state = State.DOWN;
        }
        if (powerLoss) {
            disk.cutPower();
        } else {
            disk.kill();
        }
    }

    /**
     * Runs one duty cycle of the agents.
     *
     * @return a fatal fault, or null; after a fault the caller checks the node's state and then calls {@link #crash}
     */
    public @Nullable FaultException runCycle() {
        NodeProcess running = process;
        if (running == null || isPaused()) {
            return null;
        }
        shuffle();
        for (int agent : agentOrder) {
            if (random.nextInt(SKIP_ONE_IN) != 0) {
                FaultException fault = runCycle(running, agent);
                if (fault != null) {
                    return fault;
                }
            }
        }
        return null;
    }

    private @Nullable FaultException runCycle(NodeProcess running, int agent) {
        try {
            running.runAgent(agent, globalClock.nanoTime());
            return null;
        } catch (FaultException fault) {
            return fault;
        } catch (AgentTerminationException termination) {
            if (termination.getCause() instanceof FaultException fault) {
                return fault;
            }
            throw new IllegalStateException(
                    "agent on node " + nodeId + " terminated: " + termination.getCause(), termination);
        } catch (Exception failure) {
            throw new IllegalStateException("node " + nodeId + " threw " + failure, failure);
        }
    }

    private void shuffle() {
        for (int i = AGENT_COUNT - 1; i > 0; i--) {
            int j = random.nextInt(i + 1);
            int swapped = agentOrder[i];
            agentOrder[i] = agentOrder[j];
            agentOrder[j] = swapped;
        }
    }

    /** Delivers a packet, or drops it if the process is not running. */
    public void onPacket(int from, int channel, byte[] bytes) {
        if (process != null) {
            process.streams.onPacket(from, channel, bytes);
        }
    }

    /** Pauses the process, simulating a garbage collection pause or a suspended machine. */
    public void pause(long durationNs) {
        pausedUntilNs = globalClock.nanoTime() + durationNs;
    }

    /** Returns whether the process is paused. */
    public boolean isPaused() {
        return globalClock.nanoTime() < pausedUntilNs;
    }

    /** Resumes a paused process. */
    public void resume() {
        pausedUntilNs = 0;
    }

    /** Sets the additional latency of every sync in the current process. */
    public void setExtraSyncLatency(long latencyNs) {
        if (process != null) {
            process.journalSync.setExtraLatency(latencyNs);
        }
    }

    /** Replaces the disk of a stopped node with an empty one. */
    public void wipe() {
        disk.wipe();
        snapshots.forEach(SimSnapshotStore::clear);
        wipes++;
        moves = 0;
        incarnation = 0;
    }

    /** Gives a running member another port for its next start, and returns whether it knows enough of its cluster for that. */
    public boolean tryMoveEndpoint() {
        if (!isUp() || cluster().clusterUid() == 0 || !cluster().nodes().contains(nodeId)) {
            return false;
        }
        port++;
        moves = Math.max(moves, cluster().registry().movesOf(nodeId)) + 1;
        return true;
    }

    /** Returns whether a cluster's registry has followed the moves of this node, if it is still a member. */
    public boolean isRegisteredIn(ClusterState cluster) {
        return moves == 0
                || !cluster.nodes().contains(nodeId)
                || self().endpoint().equals(cluster.registry().nodes().get(nodeId));
    }

    private EndpointAnnouncer.Self self() {
        return new EndpointAnnouncer.Self(nodeId, NodeSettings.endpoint(nodeId, port), moves, endpoint -> {
            throw new IllegalStateException("node " + nodeId + " has no copy, but was superseded by " + endpoint);
        });
    }

    /** Quarantines the replicas of all data groups. The node must be running. */
    public void corruptStores() {
        requireProcess()
                .node
                .groups()
                .dataGroups()
                .forEach(group -> group.state().quarantine().enter(INJECTED_CORRUPTION));
    }

    /** Returns whether the node is running, holds the data assigned to it and has no quarantined replica. */
    public boolean isIntact() {
        return process != null
                && process.pipeline.lifecycle().awaitedGroup() == ReplicaLifecycle.NONE
                && process.node.groups().all().stream().noneMatch(HostedGroup::isQuarantined);
    }

    private long storageId() {
        return (wipes << Integer.SIZE) + nodeId + 1;
    }

    /** Returns the node id. */
    public int nodeId() {
        return nodeId;
    }

    /** Returns the lifecycle state. */
    public State state() {
        return state;
    }

    /** Returns whether the process is running. */
    public boolean isUp() {
        return state == State.UP;
    }

    /** Returns the machine's disk. */
    public VirtualDisk disk() {
        return disk;
    }

    /** Returns the machine's clock. */
    public LocalClock clock() {
        return clock;
    }

    /** Returns the incarnation number, which increases with every start attempt. */
    public long incarnation() {
        return incarnation;
    }

    /** Returns the number of linearizable reads that the node's replicas have confirmed as followers. */
    public long followerReads() {
        if (process == null) {
            return earlierFollowerReads;
        }
        return earlierFollowerReads
                + process.replicas.of(0).stream()
                        .mapToLong(replica -> replica.raft().counters().followerReads())
                        .sum();
    }

    /** Returns the number of snapshots installed from peers. */
    public long installedSnapshots() {
        return snapshots.stream().mapToLong(SimSnapshotStore::installedCount).sum();
    }

    private NodeProcess requireProcess() {
        if (process == null) {
            throw new IllegalStateException("node " + nodeId + " is down");
        }
        return process;
    }

    /** Creates and deletes replicas. This is not part of the duty cycle, so that the checkers see each replica's last cycle. */
    public void runLifecycle() {
        requireProcess().pipeline.lifecycle().doWork();
    }

    /** Returns whether the node is running and has a replica of a group. */
    public boolean hosts(int groupId) {
        return process != null && process.node.groups().get(groupId) != null;
    }

    /** Returns a group's Raft core. The node must be running. */
    public RaftGroup raft(int groupId) {
        return requireProcess().replicas.get(groupId).raft();
    }

    /** Returns a group's state machine. The node must be running. */
    public StateMachine state(int groupId) {
        return requireProcess().replicas.get(groupId).hosted().state();
    }

    /** Returns the state of the metadata group. The node must be running. */
    public ClusterState cluster() {
        return requireProcess().replicas.cluster();
    }

    /** Returns the node's latest shard table. The node must be running. */
    public ShardTable table() {
        return requireProcess().node.groups().router().table();
    }

    /** Offers a command to the inbound ring as a local proposal. The command is dropped if the ring is full. */
    public void propose(int groupId, byte[] command) {
        requireProcess().ring.offerProposal(groupId, NO_SESSION, 0, new UnsafeBuffer(command), 0, command.length);
    }

    /** Returns a group's log. The node must be running. */
    public GroupLog log(int groupId) {
        return requireProcess().journal.group(groupId);
    }

    /** Returns whether the journal has staged records that are not yet written. */
    public boolean hasStaged() {
        return requireProcess().journal.hasStaged();
    }

    /** Returns a group's applied index. The node must be running. */
    public long appliedIndex(int groupId) {
        return hosts(groupId) ? requireProcess().replicas.get(groupId).slot().appliedIndex() : 0;
    }
}
