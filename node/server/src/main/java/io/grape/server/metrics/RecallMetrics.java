package io.grape.server.metrics;

import io.grape.model.schema.MeasuredRecall;
import io.grape.model.schema.RecallTarget;
import io.grape.store.catalog.Collection;
import io.prometheus.metrics.model.registry.MetricType;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.ToDoubleBiFunction;

/**
 * The recall that this node's replicas have measured. Of several groups, the worst one counts.
 *
 * @param groups supplies the local groups; must be thread-safe
 */
record RecallMetrics(MetricRegistrar registrar, Supplier<List<GroupView>> groups) {
    private static final List<String> LABELS = List.of("collection", "vector", "searches");

    private record Audited(double target, List<MeasuredRecall> measured) {}

    void register() {
        gauge(
                "grape_search_recall",
                "Mean recall of the recently audited searches.",
                (_, measured) -> measured.recall());
        gauge(
                "grape_search_recall_margin",
                "Uncertainty of that recall: about twice its standard error.",
                (_, measured) -> measured.margin());
        gauge("grape_search_recall_target", "The collection's recall target.", (audited, _) -> audited.target());
        gauge(
                "grape_search_recall_capped",
                "1 if the target is missed because it would take more than 16 times the default ef.",
                (_, measured) -> measured.capped() ? 1 : 0);
        gauge("grape_search_ef", "The ef that the audits have chosen.", (_, measured) -> measured.ef());
    }

    private void gauge(String name, String help, ToDoubleBiFunction<Audited, MeasuredRecall> value) {
        registrar.family(MetricType.GAUGE, name, help, LABELS, metadata -> {
            List<GaugeDataPointSnapshot> points = new ArrayList<>();
            byCollection()
                    .forEach((collection, audited) -> audited.measured()
                            .forEach(measured -> points.add(new GaugeDataPointSnapshot(
                                    value.applyAsDouble(audited, measured),
                                    Labels.of(LABELS, List.of(collection, measured.vector(), measured.searches())),
                                    null))));
            return new GaugeSnapshot(metadata, points);
        });
    }

    private Map<String, Audited> byCollection() {
        Map<String, Audited> byName = new TreeMap<>();
        for (GroupView group : groups.get()) {
            for (Collection collection : group.state().stores().collections().live()) {
                byName.merge(
                        collection.name(),
                        new Audited(RecallTarget.of(collection.schema()), collection.measuredRecall()),
                        (a, b) -> new Audited(a.target(), MeasuredRecall.worstOf(a.measured(), b.measured())));
            }
        }
        return byName;
    }
}
