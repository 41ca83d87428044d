package io.grape.node.reference;

import io.grape.model.Vector;
import io.grape.model.schema.Datatype;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorSpec;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.StringHelper;

/** Stores and scores vectors. Every kind is a list of rows, each of which maps an index to a component. */
final class NaiveVectors {

    private NaiveVectors() {}

    /** Converts a vector unchanged. Each distinct word of a text has weight 1, as in a query. */
    static List<Map<Integer, Double>> rows(Vector vector) {
        return switch (vector) {
            case Vector.Dense dense -> List.of(row(dense.values(), i -> i));
            case Vector.Multi multi ->
                Stream.of(multi.rows()).map(values -> row(values, i -> i)).toList();
            case Vector.Sparse sparse -> List.of(row(sparse.values(), i -> sparse.indices()[i]));
            case Vector.Document document -> throw document.rejection();
            case Vector.Text text -> List.of(map(frequencies(text), _ -> 1));
        };
    }

    /** Returns what a read of the written vector must return. */
    static List<Map<Integer, Double>> stored(VectorSpec spec, Vector vector) {
        if (vector instanceof Vector.Text text) {
            double length = frequencies(text).values().stream()
                    .mapToDouble(count -> count)
                    .sum();
            return List.of(map(frequencies(text), count -> count * 2.2 / (count + 1.2 * (0.25 + 0.75 * length / 256))));
        }
        return rows(vector).stream()
                .map(row -> switch (spec.datatype()) {
                    case FLOAT32 -> normalize(spec, row);
                    case FLOAT16, TURBO4, TURBO8, TURBO16 ->
                        map(normalize(spec, row), value -> Float.float16ToFloat(Float.floatToFloat16((float) value)));
                    case UINT8 -> map(row, value -> Math.clamp((long) value, 0, 255));
                })
                .toList();
    }

    /** Returns the score, or NaN if sparse vectors share no index. */
    static double score(VectorSpec spec, List<Map<Integer, Double>> query, List<Map<Integer, Double>> stored) {
        return query.stream()
                .mapToDouble(queryRow -> stored.stream()
                        .mapToDouble(row -> scoreRow(
                                spec.metric(),
                                normalize(spec, queryRow),
                                spec.datatype() == Datatype.UINT8 ? normalize(spec, row) : row))
                        .max()
                        .orElseThrow())
                .sum();
    }

    private static double scoreRow(Metric metric, Map<Integer, Double> a, Map<Integer, Double> b) {
        double sum = a.keySet().stream()
                .filter(b::containsKey)
                .mapToDouble(i -> switch (metric) {
                    case COSINE, DOT -> a.get(i) * b.get(i);
                    case EUCLIDEAN -> Math.pow(a.get(i) - b.get(i), 2);
                    case MANHATTAN -> Math.abs(a.get(i) - b.get(i));
                })
                .reduce(Double::sum)
                .orElse(Double.NaN);
        return metric == Metric.EUCLIDEAN ? Math.sqrt(sum) : sum;
    }

    private static Map<Integer, Double> normalize(VectorSpec spec, Map<Integer, Double> row) {
        double norm = Math.sqrt(scoreRow(Metric.DOT, row, row));
        return spec.metric() == Metric.COSINE && norm > 0 ? map(row, value -> value / norm) : row;
    }

    /** The generated words are their own stems, and only "the" is a stop word. */
    private static Map<Integer, Double> frequencies(Vector.Text text) {
        return NaiveFilter.tokens(text.text()).stream()
                .filter(token -> !token.equals("the"))
                .collect(Collectors.toMap(
                        token -> Math.abs(StringHelper.murmurhash3_x86_32(new BytesRef(token), 0)),
                        _ -> 1.0,
                        Double::sum));
    }

    private static Map<Integer, Double> row(float[] values, IntUnaryOperator index) {
        return IntStream.range(0, values.length).boxed().collect(Collectors.toMap(index::applyAsInt, i ->
                (double) values[i]));
    }

    private static Map<Integer, Double> map(Map<Integer, Double> row, DoubleUnaryOperator change) {
        return row.keySet().stream().collect(Collectors.toMap(i -> i, i -> change.applyAsDouble(row.get(i))));
    }
}
