/**
 * What a node watches while it serves: which other nodes it hears, how much each shard works, whether replicas hold the same rows, and how
 * long clients wait while shards are handed over.
 *
 * <pre>
 *  inbound thread      PeerWatch (frames in), DigestDuty of each group, the throttle's buckets
 *  upkeep thread       UpkeepAgent: walks digests, samples loads, measures clients' p99; it sleeps in between
 *  any thread          Upkeep: what metrics, pages and the planner read
 * </pre>
 *
 * <p>Nothing here decides anything that safety depends on.
 */
@NullMarked
package io.grape.cluster.monitor;

import org.jspecify.annotations.NullMarked;
