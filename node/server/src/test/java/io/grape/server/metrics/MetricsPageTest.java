package io.grape.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cluster.monitor.ClusterClock;
import io.grape.cluster.monitor.SlowNodeDetector;
import io.grape.cluster.monitor.WaitSampler;
import io.grape.engine.trace.RequestTracer;
import io.grape.platform.Counters;
import io.grape.raft.pipeline.ReadySlots;
import io.grape.reads.points.QueryCounter;
import io.grape.server.IdleShardView;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardTable;
import io.grape.shards.health.Health;
import io.grape.store.capacity.NodeBudget;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricFamilyDescriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that the metrics reference lists every metric. Run with {@code -Dgrape.docs.write=true} to regenerate it. */
public class MetricsPageTest {
    private static final Path PAGE = Path.of("../../docs/reference/metrics.md");
    private static final String BEGIN = "<!-- begin: written by MetricsPageTest -->\n";
    private static final String END = "<!-- end -->\n";

    /** A metric under its exported name. */
    public record MetricDescriptor(String name, String type, List<String> labels, String help) {
        static MetricDescriptor of(MetricFamilyDescriptor family) {
            String suffix = switch (family.getType()) {
                case COUNTER -> "_total";
                case INFO -> "_info";
                default -> "";
            };
            return new MetricDescriptor(
                    family.getPrometheusName() + suffix,
                    family.getType().name().toLowerCase(Locale.ROOT),
                    List.copyOf(family.getLabelNames()),
                    family.getMetadata().getHelp());
        }
    }

    /** Returns every metric that a node registers, in order of registration. */
    public static List<MetricDescriptor> allMetrics() {
        List<MetricDescriptor> metrics = new ArrayList<>();
        PrometheusRegistry registry = new PrometheusRegistry() {
            @Override
            public void register(Collector collector) {
                metrics.add(MetricDescriptor.of(collector.getMetricFamilyDescriptor()));
                super.register(collector);
            }
        };
        MetricRegistrar registrar = new MetricRegistrar(registry);
        new NodeMetrics(0, "test", () -> true).register(registrar);
        new RequestMetrics(() -> 0).register(registrar);
        new IngressMetrics(() -> 0, new Counters<>(IngressCounter.class), () -> 0, () -> 0, () -> 0, () -> 0)
                .register(registrar);
        new QueryMetrics(1, new Counters<>(QueryCounter.class), RequestTracer.untimed()).register(registrar);
        new GroupMetrics(registrar, List::of).register();
        ProgressTimer.register(
                List.of(new ProgressTimer(
                        List::of, new ReadySlots(0), () -> 0, RequestTracer.untimed(), (_, _, _, _) -> {})),
                registrar);
        new JournalMetrics(registrar, List.of(), "force").register();
        new StoreMetrics(registrar, List::of, new NodeBudget(1 << 20)).register();
        new IntegrityMetrics(List::of, List::of, () -> 0, () -> 0).register(registrar);
        new CheckpointMetrics(registrar, List::of).register();
        var slowNodes = new SlowNodeDetector(
                1, new WaitSampler(List.of(), () -> 0, 0), SlowNodeDetector.Timing.DEFAULT, true, _ -> {}, 0);
        new HealthMetrics(() -> Health.GREEN, slowNodes, new ClusterClock(1, () -> 0, () -> 0, _ -> true), List::of)
                .register(registrar);
        new ShardMetrics(registrar, new IdleShardView() {
                    @Override
                    public ShardTable table() {
                        return ShardTable.of(16, new ShardGroup(0, ShardGroup.NO_LEADER, List.of(0)));
                    }
                })
                .register();
        assertThat(Scrape.text(registry)).contains("grape_shards{state=\"ok\"} 16");
        return metrics;
    }

    @Test
    void pageListsEveryMetric() throws IOException {
        String table = allMetrics().stream()
                .map(metric -> "| `%s` | %s | %s | %s |\n"
                        .formatted(
                                metric.name(),
                                metric.type(),
                                metric.labels().stream()
                                        .map(label -> "`" + label + "`")
                                        .collect(Collectors.joining(", ")),
                                metric.help()))
                .collect(Collectors.joining("", "| Metric | Type | Labels | Description |\n|---|---|---|---|\n", ""));
        String page = Files.readString(PAGE);
        int from = page.indexOf(BEGIN) + BEGIN.length();
        int to = page.indexOf(END);
        if (Boolean.getBoolean("grape.docs.write")) {
            Files.writeString(PAGE, page.substring(0, from) + table + page.substring(to));
        } else {
            assertThat(page.substring(from, to)).isEqualTo(table);
        }
    }

    @Test
    void namesFollowPrometheusConventions() {
        for (MetricDescriptor metric : allMetrics()) {
            assertThat(metric.name()).matches("grape_[a-z_]+");
            assertThat(metric.name().endsWith("_total"))
                    .as(metric.name())
                    .isEqualTo(metric.type().equals("counter"));
            assertThat(metric.help()).as(metric.name()).endsWith(".");
        }
    }
}
