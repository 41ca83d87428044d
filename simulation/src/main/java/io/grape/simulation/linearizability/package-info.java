/**
 * Linearizability checking. A history is linearizable if some sequential order of its operations produces every
 * response, with each operation taking effect atomically between its call and its response.
 *
 * <p>The algorithm is that of Wing and Gong ("Testing and verifying concurrent objects", 1993) with Lowe's extensions
 * ("Testing for linearizability", 2017): histories are partitioned by key, visited configurations (linearized
 * operations and state) are memoized, operations are linearized just in time, and events are kept in a linked list
 * for cheap backtracking.
 *
 * <h2>Model</h2>
 *
 * <p>A point is either absent or has a value and a version. The version is the log index of the write that stored it,
 * and successive writes to a point have strictly increasing indexes.
 * {@link io.grape.simulation.linearizability.PointModel} defines the legal outcomes in each state. An operation with
 * an unknown outcome takes effect at most once, at any time after its call, with any consistent version.
 *
 * <p>A linearizable read respects real-time order. A <b>stale read</b> ({@code ReadAt}, a search or get at a weaker
 * consistency level) reports the position p that it observed, which must be at least the requested position. It must
 * return the result of the last write with an index of at most p. It may be arbitrarily stale, but cannot observe a
 * write called after its response. It is therefore modelled as called before all other operations and ordered by p.
 *
 * <p>With {@link io.grape.simulation.linearizability.history.History.Positions#AT_LEAST}, p is only a lower bound:
 * all writes up to p are visible, and later writes may be. Positions are monotonic: once an operation has observed p,
 * every later write has an index above p.
 *
 * <h2>Limitations</h2>
 *
 * <p>Points are checked independently. A set of points is linearizable if each point is (Herlihy and Wing, 1990,
 * theorem 1), but a batch or search over several points is split into one operation per point. Its atomicity is
 * checked only through the reported versions and positions, which must be consistent with each point's log order.
 * Scores and hit order are not checked.
 *
 * <p>Start reading at {@link io.grape.simulation.linearizability.LinearizabilityChecker}. The checker is
 * single-threaded and deterministic, and does no I/O.
 */
@NullMarked
package io.grape.simulation.linearizability;

import org.jspecify.annotations.NullMarked;
