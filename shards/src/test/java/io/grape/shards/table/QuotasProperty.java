package io.grape.shards.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.SeededTest;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class QuotasProperty {
    @SeededTest(cases = 2000)
    void quotasAreRoundedSharesThatSumToTotalWithinCaps(long seed) {
        Random random = new Random(seed);
        int recipients = 1 + random.nextInt(20);
        double[] weights = random.doubles(recipients, 0.1, 4).toArray();
        int[] caps = random.ints(recipients, 0, 200).toArray();
        int total = random.nextInt(Arrays.stream(caps).sum() + 1);
        int[] currentCounts = random.ints(recipients, 0, 100).toArray();
        int[] quotas = Quotas.apportion(total, weights, caps, currentCounts);
        double[] shares = Quotas.shares(total, weights, caps);
        assertThat(Arrays.stream(quotas).sum()).isEqualTo(total);
        for (int i = 0; i < recipients; i++) {
            assertThat(quotas[i]).isBetween(0, caps[i]);
            assertThat((double) quotas[i]).isBetween(shares[i] - 1, shares[i] + 1);
        }
    }

    @Test
    void tieGoesToRecipientWithHigherCurrentCount() {
        double[] weights = {1, 1, 1};
        int[] caps = {10, 10, 10};
        assertThat(Quotas.apportion(10, weights, caps, new int[] {3, 4, 3})).containsExactly(3, 4, 3);
        assertThat(Quotas.apportion(11, weights, caps, new int[] {3, 4, 4})).containsExactly(3, 4, 4);
        assertThat(Quotas.apportion(10, weights, caps, new int[] {0, 0, 0})).containsExactly(4, 3, 3);
    }

    @Test
    void excessOverCapIsRedistributedByWeight() {
        int[] caps = {10, 100, 100};
        assertThat(Quotas.apportion(70, new double[] {5, 1, 2}, caps, new int[3]))
                .containsExactly(10, 20, 40);
    }
}
