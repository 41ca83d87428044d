package io.grape.cli;

import io.grape.model.schema.Metric;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses and lists metric names. */
final class MetricConverter implements ITypeConverter<Metric>, Iterable<String> {
    @Override
    public Metric convert(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "dot" -> Metric.DOT;
            case "cosine" -> Metric.COSINE;
            case "euclidean" -> Metric.EUCLIDEAN;
            case "manhattan" -> Metric.MANHATTAN;
            case "ip", "inner_product", "dot_product" -> throw invalid(text, "; use dot");
            case "cos", "angular" -> throw invalid(text, "; use cosine");
            case "l2", "euclid" -> throw invalid(text, "; use euclidean");
            case "l1" -> throw invalid(text, "; use manhattan");
            default -> throw invalid(text, "");
        };
    }

    @Override
    public Iterator<String> iterator() {
        return List.of("dot", "cosine", "euclidean", "manhattan").iterator();
    }

    private static TypeConversionException invalid(String text, String hint) {
        return new TypeConversionException(
                "expected dot, cosine, euclidean or manhattan, but got '" + text + "'" + hint);
    }
}
