/**
 * The least that a replicated log has to do, to show what the machine allows: bytes go from a client to a leader and on to two followers, are written
 * and forced, and are acknowledged once the leader and one follower have them. No elections, terms, checksums or recovery, and no state
 * unless a member is given a {@code BareStore}.
 *
 * <pre>
 *   client --TCP: entries--&gt; leader --TCP: the same bytes--&gt; followers
 *   client &lt;--TCP: position-- leader &lt;--UDP: position-------- followers
 * </pre>
 *
 * <p>A position is the number of bytes so far, in 8 bytes. Each member is one thread that blocks. It is a yardstick and no bound: a log that overlaps its
 * batches, or sends many entries by one call, can take more of them. Knows nothing of the benchmark around it.
 */
@NullMarked
package io.grape.benchmarks.replication.bare;

import org.jspecify.annotations.NullMarked;
