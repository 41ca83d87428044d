package io.grape.shards.table;

import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Apportions units among weighted recipients by the largest remainder method.
 *
 * <p>Each quota is the exact share rounded up or down, which minimizes deviation. Ties go to the recipient that
 * currently holds more, so rounding alone never causes a move. Any share above a recipient's cap is redistributed to
 * the others by weight.
 */
final class Quotas {
    private static final double EPSILON = 1e-9;

    private Quotas() {}

    /**
     * Splits a total into integer quotas.
     *
     * @param total number of units, at most the sum of the caps
     * @param weights positive weight of each recipient
     * @param caps maximum quota of each recipient
     * @param currentCounts current count of each recipient, used to break ties
     * @return the quota of each recipient
     */
    static int[] apportion(int total, double[] weights, int[] caps, int[] currentCounts) {
        double[] shares = shares(total, weights, caps);
        int[] quotas = new int[shares.length];
        double[] remainders = new double[shares.length];
        int unassigned = total;
        for (int i = 0; i < shares.length; i++) {
            quotas[i] = (int) Math.floor(shares[i] + EPSILON);
            remainders[i] = Math.round((shares[i] - quotas[i]) / EPSILON) * EPSILON;
            unassigned -= quotas[i];
        }
        List<Integer> order = IntStream.range(0, shares.length)
                .filter(i -> quotas[i] < caps[i])
                .boxed()
                .sorted(Comparator.<Integer>comparingDouble(i -> -remainders[i])
                        .thenComparingInt(i -> quotas[i] - currentCounts[i])
                        .thenComparingInt(i -> i))
                .toList();
        for (int i = 0; i < unassigned; i++) {
            quotas[order.get(i)]++;
        }
        return quotas;
    }

    /** Computes fractional shares by water-filling: excess over a cap is redistributed until no cap is exceeded. */
    static double[] shares(double total, double[] weights, int[] caps) {
        double[] shares = new double[weights.length];
        boolean[] capped = new boolean[weights.length];
        boolean overflowed = true;
        while (overflowed) {
            double remaining = total;
            double uncappedWeight = 0;
            for (int i = 0; i < shares.length; i++) {
                remaining -= capped[i] ? caps[i] : 0;
                uncappedWeight += capped[i] ? 0 : weights[i];
            }
            overflowed = false;
            for (int i = 0; i < shares.length; i++) {
                shares[i] = capped[i] ? caps[i] : remaining * weights[i] / uncappedWeight;
                if (!capped[i] && shares[i] > caps[i] + EPSILON) {
                    capped[i] = true;
                    overflowed = true;
                }
            }
        }
        return shares;
    }
}
