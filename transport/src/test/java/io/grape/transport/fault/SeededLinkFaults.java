package io.grape.transport.fault;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * Injects pseudorandom faults. The same seed and sequence of sends produce the same faults.
 *
 * <p>Rates and partitions may be changed from any thread while messages are being sent.
 */
public final class SeededLinkFaults implements LinkFaults {
    private static final int PER_MILLE = 1000;

    /**
     * Fault probabilities, in parts per thousand.
     *
     * @param dropPerMille probability of dropping a message
     * @param duplicatePerMille probability of delivering a message twice
     * @param delayPerMille probability of delaying a copy
     * @param maxDelayNs maximum delay; delays are uniformly distributed from 1 ns to this value
     */
    public record Rates(int dropPerMille, int duplicatePerMille, int delayPerMille, long maxDelayNs) {
        /** No random faults. Partitions still apply. */
        public static final Rates NONE = new Rates(0, 0, 0, 1);

        /** Rejects rates outside 0 to 1000 and a maximum delay below 1 ns. */
        public Rates {
            check("dropPerMille", dropPerMille);
            check("duplicatePerMille", duplicatePerMille);
            check("delayPerMille", delayPerMille);
            if (maxDelayNs < 1) {
                throw new IllegalArgumentException("maxDelayNs must be at least 1, not " + maxDelayNs);
            }
        }

        private static void check(String name, int perMille) {
            if (perMille < 0 || perMille > PER_MILLE) {
                throw new IllegalArgumentException(name + " must be 0 to 1000, not " + perMille);
            }
        }
    }

    private final RandomGenerator random;
    private final Map<Integer, Boolean> partitionedPeers = new ConcurrentHashMap<>();
    private volatile Rates rates;

    /**
     * @param seed random seed
     * @param rates initial fault rates
     */
    public SeededLinkFaults(long seed, Rates rates) {
        this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        this.rates = rates;
    }

    /** Sets the fault rates for subsequent messages. */
    public void rates(Rates value) {
        rates = value;
    }

    /** Starts a one-way partition that drops all messages to the peer. */
    public void partition(int peerNodeId) {
        partitionedPeers.put(peerNodeId, Boolean.TRUE);
    }

    /** Ends the partition from the peer. */
    public void heal(int peerNodeId) {
        partitionedPeers.remove(peerNodeId);
    }

    @Override
    public int copies(int peerNodeId) {
        if (partitionedPeers.containsKey(peerNodeId)) {
            return 0;
        }
        Rates currentRates = rates;
        if (random.nextInt(PER_MILLE) < currentRates.dropPerMille()) {
            return 0;
        }
        return random.nextInt(PER_MILLE) < currentRates.duplicatePerMille() ? 2 : 1;
    }

    @Override
    public long delayNs(int peerNodeId) {
        Rates currentRates = rates;
        return random.nextInt(PER_MILLE) < currentRates.delayPerMille()
                ? random.nextLong(currentRates.maxDelayNs()) + 1
                : 0;
    }
}
