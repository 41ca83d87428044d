package io.grape.server.metrics;

import io.grape.store.digest.GroupDigests;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Metrics of corruption detection and repair.
 *
 * @param groups supplies the local replicas
 * @param digests supplies the consistency check state of the local replicas
 * @param scrubbedBytes bytes verified in the background
 * @param repairs number of quarantined replicas that were discarded
 */
public record IntegrityMetrics(
        Supplier<List<GroupView>> groups,
        Supplier<List<GroupDigests>> digests,
        LongSupplier scrubbedBytes,
        LongSupplier repairs) {
    /** Registers the integrity metrics. */
    public void register(MetricRegistrar registrar) {
        registrar.longGauge(
                "grape_groups_quarantined",
                "Local replicas that have found corruption and no longer serve requests.",
                () -> groups.get().stream()
                        .filter(group -> group.state().quarantine().isActive())
                        .count());
        registrar.counter(
                "grape_replica_repairs_total",
                "Quarantined local replicas that were discarded in order to be rebuilt.",
                repairs);
        registrar.counter(
                "grape_scrubbed_bytes_total", "Stored bytes verified by the background scrub.", scrubbedBytes);
        registrar.counter(
                "grape_digests_compared_total",
                "Local shard digests compared with the leader's at the same log index.",
                new ReplicaTotal<>(digests, GroupDigests::comparisons));
        registrar.counter(
                "grape_digest_mismatches_total",
                "Shard digests that differed from the leader's, which indicates corruption on either replica.",
                new ReplicaTotal<>(digests, GroupDigests::mismatches));
    }
}
