package io.grape.benchmarks.queries;

import io.grape.benchmarks.report.Report;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** One column of comparisons, in which a value below 1 is a loss for Grape. Not thread-safe. */
final class Ratios {
    private final String column;
    private final Map<Protocol, List<Double>> byProtocol = new EnumMap<>(Protocol.class);
    private final Map<String, Double> losses = new LinkedHashMap<>();

    Ratios(String column) {
        this.column = column;
    }

    /** Ignores a ratio that could not be measured, as of the CPU time in a very short round. */
    void add(Report.Row row, Protocol protocol, RequestKind kind, double ratio) {
        if (ratio > 0 && Double.isFinite(ratio)) {
            row.higher(column, 2, ratio);
            byProtocol.computeIfAbsent(protocol, _ -> new ArrayList<>()).add(ratio);
            if (ratio < 1) {
                losses.put(protocol.label + ": " + kind.label(), ratio);
            }
        }
    }

    /** Adds the geometric means, and lists the losses under a heading, worst first. */
    void summarize(Report report, String heading) {
        byProtocol.forEach((protocol, values) -> report.row(protocol.label + ": geometric mean")
                .higher(column, 2, Math.exp(values.stream().collect(Collectors.averagingDouble(Math::log)))));
        if (!byProtocol.isEmpty()) {
            String worstFirst = losses.entrySet().stream()
                    .sorted(Map.Entry.comparingByValue())
                    .map(loss -> String.format(Locale.ROOT, "%s (%.2f)", loss.getKey(), loss.getValue()))
                    .collect(Collectors.joining("; "));
            report.metadata(heading, losses.isEmpty() ? "none" : worstFirst);
        }
    }
}
