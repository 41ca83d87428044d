/** Schedules reads, and reads points from snapshots of the stores, which never blocks their writer. */
@NullMarked
package io.grape.reads.points;

import org.jspecify.annotations.NullMarked;
