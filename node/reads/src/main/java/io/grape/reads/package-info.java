/**
 * Executes the requests that change no replicated state, once the Raft pipeline has confirmed their consistency level.
 *
 * <p>They run on the query workers, or on the thread of a caller in the same process. {@code points} schedules them and reads
 * points, and {@code control} answers requests about the node. Start with {@link io.grape.reads.points.QueryPool}.
 */
@NullMarked
package io.grape.reads;

import org.jspecify.annotations.NullMarked;
