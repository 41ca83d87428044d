package io.grape.vectors.tokens;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Keeps the rows with the highest scores, at a constant cost for each. Not thread-safe. */
public final class BestRows {
    private final int limit;
    private final int[] rows;
    private final float[] scores;
    private final SplittableRandom pivots = new SplittableRandom(0);
    private float threshold = Float.NEGATIVE_INFINITY;
    private int count;

    public BestRows(int limit) {
        this.limit = limit;
        this.rows = new int[2 * limit];
        this.scores = new float[2 * limit];
    }

    /** Offers a row. Of equal scores, the earlier ones stay. A score that has overflowed counts as the highest. */
    public void offer(int row, float score) {
        float finite = Float.isFinite(score) ? score : Float.MAX_VALUE;
        if (finite > threshold) {
            rows[count] = row;
            scores[count++] = finite;
            if (count == rows.length) {
                trim();
            }
        }
    }

    /** A row and its estimated score. */
    public record Scored(int row, float score) {}

    /** Returns the rows, best first. */
    public List<Scored> sorted() {
        int[] kept = toArray();
        return IntStream.range(0, kept.length)
                .mapToObj(i -> new Scored(kept[i], scores[i]))
                .sorted(Comparator.comparingDouble(Scored::score).reversed())
                .toList();
    }

    /** Returns the rows in the order of their arrival. */
    public int[] toArray() {
        if (count > limit) {
            trim();
        }
        return Arrays.copyOf(rows, count);
    }

    private void trim() {
        threshold = select(Arrays.copyOf(scores, count), limit - 1);
        int ties = limit;
        for (int i = 0; i < count; i++) {
            ties -= scores[i] > threshold ? 1 : 0;
        }
        int kept = 0;
        for (int i = 0; i < count; i++) {
            if (scores[i] > threshold || (scores[i] == threshold && ties-- > 0)) {
                rows[kept] = rows[i];
                scores[kept++] = scores[i];
            }
        }
        count = kept;
    }

    /** Returns the value at an index of the descending order, by Hoare's quickselect. */
    private float select(float[] values, int index) {
        int low = 0;
        int high = values.length - 1;
        while (low < high) {
            float pivot = values[pivots.nextInt(low, high + 1)];
            int left = low;
            int right = high;
            while (left <= right) {
                if (values[left] > pivot) {
                    left++;
                } else if (values[right] < pivot) {
                    right--;
                } else {
                    float swapped = values[left];
                    values[left++] = values[right];
                    values[right--] = swapped;
                }
            }
            low = index > right ? left : low;
            high = index < left ? right : high;
        }
        return values[index];
    }
}
