package io.grape.vectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Range;
import io.grape.platform.testing.SeededTest;
import io.grape.vectors.search.RowPosition;
import java.util.Comparator;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class PositionSortProperty {
    @SeededTest(cases = 50)
    void equalsAStableSortByComparison(@Range(min = 1, max = 600) int count, long seed) {
        Random random = new Random(seed);
        // Few bits vary, so that positions tie in their leading ones.
        long[] masks = random.longs(RowPosition.PARTS)
                .map(bits -> random.nextInt(3) == 0 ? bits : random.nextInt(2) * (Long.MIN_VALUE | 1L << bits | 1))
                .toArray();
        long[][] parts = Stream.generate(() -> IntStream.range(0, masks.length)
                        .mapToLong(part -> random.nextLong() & masks[part])
                        .toArray())
                .limit(count)
                .toArray(long[][]::new);
        BiFunction<RowPosition, Integer, RowPosition> reader =
                (position, i) -> position.set(parts[i][0], parts[i][1], parts[i][2], parts[i][3]);

        int[] order = PositionSort.sort(count, reader::apply);

        assertThat(IntStream.of(order).boxed().toList())
                .isEqualTo(IntStream.range(0, count)
                        .boxed()
                        .sorted(Comparator.comparing(i -> reader.apply(new RowPosition(), i), RowPosition::compare))
                        .toList());
    }
}
