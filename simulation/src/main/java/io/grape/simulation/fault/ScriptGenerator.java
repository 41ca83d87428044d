package io.grape.simulation.fault;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Generates random fault scripts. Each script uses a random subset of the fault types, because enabling all of them
 * at once masks some bugs (swarm testing; Groce et al., ISSTA 2012).
 */
public final class ScriptGenerator {
    private static final int PERCENT = 100;
    private static final int DAY_MS = 86_400_000;

    private final SplittableRandom random;
    private final int nodes;
    private final int clients;
    private final int durationMs;
    private final List<TimedFault> faults = new ArrayList<>();

    /**
     * Creates a generator.
     *
     * @param random source of randomness
     * @param nodes number of nodes
     * @param clients number of clients
     * @param durationMs duration of the fault injection phase
     */
    public ScriptGenerator(SplittableRandom random, int nodes, int clients, int durationMs) {
        this.random = random;
        this.nodes = nodes;
        this.clients = clients;
        this.durationMs = durationMs;
    }

    /** Generates a script. One in ten is empty, so that fault-free operation is also tested. */
    public FaultScript generate() {
        if (random.nextInt(10) == 0) {
            return FaultScript.EMPTY;
        }
        boolean changesMembers = chance(30);
        if (chance(50)) {
            addNetworkDegradation();
        }
        if (chance(60)) {
            addCrashes();
        }
        if (chance(50)) {
            addPartitions();
        }
        if (chance(40)) {
            addLinkCuts();
        }
        if (chance(40)) {
            addResets();
        }
        if (chance(40)) {
            addPauses();
        }
        if (chance(40)) {
            addClockFaults();
        }
        if (chance(40)) {
            addDiskFaults();
        }
        if (chance(40)) {
            addLeadershipTransfers();
        }
        if (changesMembers) {
            addMembershipChanges();
        } else if (chance(20)) {
            addBitFlips();
        }
        if (chance(40)) {
            addWallClockSteps();
        }
        if (chance(15)) {
            add(randomTimeMs(), new Fault.MoveEndpoint(randomNode()));
        }
        return new FaultScript(faults);
    }

    private boolean chance(int percent) {
        return random.nextInt(PERCENT) < percent;
    }

    private int randomNode() {
        return random.nextInt(nodes);
    }

    private int randomBetween(int from, int to) {
        return from + random.nextInt(to - from + 1);
    }

    private int randomCount(int max) {
        return randomBetween(1, max);
    }

    private int randomTimeMs() {
        return random.nextInt(durationMs);
    }

    private void add(int atMs, Fault fault) {
        faults.add(new TimedFault(Math.min(atMs, durationMs), fault));
    }

    private void addNetworkDegradation() {
        for (int i = randomCount(3); i > 0; i--) {
            int atMs = randomTimeMs();
            int lost = chance(60) ? randomBetween(1, 150) : 0;
            int duplicated = chance(50) ? randomBetween(1, 150) : 0;
            int reordered = chance(50) ? randomBetween(1, 300) : 0;
            add(atMs, new Fault.NetworkQuality(lost, duplicated, reordered, randomBetween(200, 20_000)));
            add(atMs + randomBetween(100, durationMs / 2), new Fault.NetworkQuality(0, 0, 0, 300));
        }
    }

    private void addCrashes() {
        boolean powerLoss = chance(70);
        for (int i = randomCount(5); i > 0; i--) {
            int atMs = randomTimeMs();
            if (chance(15)) {
                addClusterCrash(atMs, powerLoss);
                continue;
            }
            int node = randomNode();
            add(atMs, new Fault.Crash(node, powerLoss ? 1 : 0));
            add(atMs + randomBetween(5, 600), new Fault.Restart(node));
        }
    }

    private void addClusterCrash(int atMs, boolean powerLoss) {
        for (int node = 0; node < nodes; node++) {
            add(atMs, new Fault.Crash(node, powerLoss ? 1 : 0));
            add(atMs + randomBetween(5, 300), new Fault.Restart(node));
        }
    }

    private void addPartitions() {
        for (int i = randomCount(4); i > 0; i--) {
            int atMs = randomTimeMs();
            add(atMs, new Fault.Partition(randomBetween(1, (1 << nodes) - 2)));
            add(atMs + randomBetween(50, 1_200), new Fault.RestoreLinks());
        }
    }

    private void addLinkCuts() {
        for (int i = randomCount(4); i > 0; i--) {
            int atMs = randomTimeMs();
            for (int j = randomCount(3); j > 0; j--) {
                boolean toClient = chance(25);
                int node = randomNode();
                int peer = toClient
                        ? Fault.FIRST_CLIENT + random.nextInt(clients)
                        : (node + 1 + random.nextInt(nodes - 1)) % nodes;
                add(atMs, chance(50) ? new Fault.CutLink(node, peer) : new Fault.CutLink(peer, node));
            }
            add(atMs + randomBetween(50, 1_200), new Fault.RestoreLinks());
        }
    }

    private void addResets() {
        for (int i = randomCount(8); i > 0; i--) {
            int peer = chance(30) ? Fault.FIRST_CLIENT + random.nextInt(clients) : randomNode();
            add(randomTimeMs(), new Fault.Reset(randomNode(), peer));
        }
    }

    private void addPauses() {
        for (int i = randomCount(5); i > 0; i--) {
            add(
                    randomTimeMs(),
                    new Fault.Pause(randomNode(), chance(70) ? randomBetween(1, 120) : randomBetween(120, 1_000)));
        }
    }

    private void addClockFaults() {
        for (int i = randomCount(4); i > 0; i--) {
            add(
                    randomTimeMs(),
                    new Fault.ClockJump(randomNode(), chance(70) ? randomBetween(1, 200) : randomBetween(200, 5_000)));
            add(randomTimeMs(), new Fault.ClockDrift(randomNode(), randomBetween(-50_000, 50_000)));
        }
    }

    private void addWallClockSteps() {
        for (int i = randomCount(3); i > 0; i--) {
            int node = randomNode();
            int atMs = randomTimeMs();
            int maxOffsetMs = chance(50) ? 3_000 : 3 * DAY_MS;
            add(atMs, new Fault.WallClockOffset(node, randomBetween(-maxOffsetMs, maxOffsetMs)));
            add(atMs + randomBetween(50, 1_500), new Fault.WallClockOffset(node, 0));
        }
    }

    private void addDiskFaults() {
        for (int i = randomCount(4); i > 0; i--) {
            int node = randomNode();
            int atMs = randomTimeMs();
            switch (random.nextInt(3)) {
                case 0 -> add(atMs, new Fault.FailSync(node));
                case 1 -> {
                    add(atMs, new Fault.SlowSync(node, randomBetween(5, chance(50) ? 300 : 3_000)));
                    add(atMs + randomBetween(50, 1_500), new Fault.SlowSync(node, 0));
                }
                default -> {
                    add(atMs, new Fault.FullDisk(node, 1));
                    add(atMs + randomBetween(50, 1_500), new Fault.FullDisk(node, 0));
                }
            }
        }
    }

    private void addLeadershipTransfers() {
        for (int i = randomCount(6); i > 0; i--) {
            add(randomTimeMs(), new Fault.TransferLeadership(randomNode()));
        }
    }

    /** Requests each change twice, because new voters must be added as learners first. */
    private void addMembershipChanges() {
        for (int i = randomCount(5); i > 0; i--) {
            int atMs = randomTimeMs();
            int voters = randomBetween(1, (1 << nodes) - 1);
            int learners = random.nextInt(1 << nodes) & ~voters;
            add(atMs, new Fault.ChangeMembership(voters, learners));
            add(atMs + randomBetween(50, 400), new Fault.ChangeMembership(voters, learners));
        }
    }

    /** Corrupts only a minority of the nodes, because a corrupt node may never restart. */
    private void addBitFlips() {
        int max = (nodes - 1) / 2;
        int first = randomNode();
        for (int i = 0; i < max; i++) {
            int node = (first + i) % nodes;
            int atMs = randomTimeMs();
            add(atMs, new Fault.Crash(node, 0));
            add(atMs + 1, new Fault.FlipBit(node));
            add(atMs + randomBetween(5, 300), new Fault.Restart(node));
        }
    }
}
