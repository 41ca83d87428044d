/**
 * Whether replicas hold the same rows: each digests its shards as they are at one entry of the log, and compares with what the group's
 * leader found.
 *
 * <pre>
 *  DigestDuty (inbound thread)   the leader proposes DigestMark ...............  and then DigestResult
 *        |                                     |                                       ^      |
 *        v                                     v  apply agent of each replica          |      v
 *  log of the group  ------------------->  GroupDigests.mark: pins a moment            |  GroupDigests.expect
 *                                              |                                       |      |
 *                                              v  background thread                    |      v
 *                                          walks the rows, a digest a shard  ----------+   compares: alarm
 * </pre>
 *
 * <p>Nothing of it is replicated state: an entry only says when to look and what the leader saw. It also gives rows and bytes of each
 * shard.
 */
@NullMarked
package io.grape.store.digest;

import org.jspecify.annotations.NullMarked;
