package io.grape.store.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class SequenceHistoryTest {
    @Test
    void lookupMissesNoChangeAndAtMostDoublesThem() {
        Random random = new Random(1);
        SequenceHistory history = new SequenceHistory();
        long[] sequences = new long[20_000];
        for (int index = 1; index < sequences.length; index++) {
            sequences[index] = sequences[index - 1] + random.nextLong(1L << random.nextInt(20));
            history.record(index, sequences[index]);
            int earlier = random.nextInt(1, index + 1);
            long changes = sequences[index] - sequences[earlier];
            assertThat(sequences[index] - history.sequenceAt(earlier)).isBetween(changes, 2 * changes);
        }
        assertThat(history.sequenceAt(0)).isEqualTo(SequenceHistory.UNKNOWN);
    }
}
