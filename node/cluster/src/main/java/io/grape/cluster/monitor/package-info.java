/**
 * Monitors peer health, shard load, replica consistency and client latency during migrations.
 *
 * <pre>
 *  inbound thread   PeerHealthMonitor, each group's ConsistencyCheckTask, the migration throttle's token buckets
 *  monitor thread   MonitorAgent: computes digests, samples shard load and client p99 latency
 *  any thread       ClusterMonitor: read by metrics, status pages and the planner
 * </pre>
 *
 * <p>The results are advisory. No safety property depends on them.
 */
@NullMarked
package io.grape.cluster.monitor;

import org.jspecify.annotations.NullMarked;
