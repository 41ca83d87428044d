package io.grape.engine.index;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.lucene.document.FloatPoint;
import org.apache.lucene.index.PointValues;

/**
 * The Lucene field for the weights of one sign in a sparse column. The 31 bits of a term frequency hold the magnitude of a
 * weight exactly and in order, so the skip data bounds the weights of each block of postings.
 *
 * @param sign -1, or 1 for positive weights and zero
 */
record SparseField(String name, int sign) {
    private static final Pattern NAME = Pattern.compile("sparse-\\d+-(positive|negative)");

    static List<SparseField> of(int columnId) {
        String column = IndexLayout.sparseField(columnId);
        return List.of(new SparseField(column + "-positive", 1), new SparseField(column + "-negative", -1));
    }

    static boolean isName(String field) {
        return NAME.matcher(field).matches();
    }

    /** Encodes a finite weight. Lucene requires a frequency of at least 1. */
    static int frequency(float weight) {
        return Float.floatToIntBits(Math.abs(weight)) + 1;
    }

    static float magnitude(int frequency) {
        return Float.intBitsToFloat(frequency - 1);
    }

    boolean holds(float weight) {
        return (weight < 0) == (sign < 0);
    }

    /** Returns the name of the point field with the largest magnitude in each document. */
    String maximumName() {
        return name + "-max";
    }

    /** Returns the largest frequency in a segment, or 0 if the field is empty there. */
    int maxFrequency(IndexSegment segment) throws IOException {
        PointValues points = segment.reader().getPointValues(maximumName());
        return points == null ? 0 : frequency(FloatPoint.decodeDimension(points.getMaxPackedValue(), 0));
    }
}
