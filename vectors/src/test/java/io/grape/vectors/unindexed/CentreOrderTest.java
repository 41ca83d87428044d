package io.grape.vectors.unindexed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CentreOrderTest {
    private final Centres centres = new Centres(CentreOrderTest::row, 5_000, 2);
    private final CentreOrder order = new CentreOrder();

    @Test
    void everyCentreComesOnceAndTheNearestFirst() {
        order.begin(centres, new float[] {0.3f, -0.4f}, 0.25f);
        BitSet met = new BitSet();
        double last = 0;
        for (int i = 0; i < Centres.COUNT; i++) {
            int centre = order.next();
            double distance =
                    Math.pow(centres.component(centre, 0) - 0.3, 2) + Math.pow(centres.component(centre, 1) + 0.4, 2);
            assertThat(distance).isCloseTo(order.distance(centre), within(1e-4)).isGreaterThan(last - 1e-3);
            met.set(centre);
            last = distance;
        }
        assertThat(met.cardinality()).isEqualTo(Centres.COUNT);
        assertThat(order.next()).isEqualTo(CentreOrder.NONE);
    }

    @Test
    void distancesThatOverflowLeaveNoCentreOut() {
        order.begin(centres, new float[] {Float.MAX_VALUE, Float.MAX_VALUE}, Float.POSITIVE_INFINITY);
        BitSet met = new BitSet();
        for (int centre = order.next(); centre != CentreOrder.NONE; centre = order.next()) {
            met.set(centre);
        }
        assertThat(met.cardinality()).isEqualTo(Centres.COUNT);
    }

    private static void row(int row, float[] into) {
        Random random = new Random(row * 7_919L);
        for (int i = 0; i < into.length; i++) {
            into[i] = (float) random.nextGaussian();
        }
    }
}
