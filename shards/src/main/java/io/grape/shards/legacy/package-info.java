/**
 * What only the data of earlier releases needs.
 *
 * <ul>
 *   <li>{@link io.grape.shards.legacy.OldReplicaTables}: the metadata checkpoints of 0.4.0, and those of 0.5.0 with an automatic layout.
 * </ul>
 */
@NullMarked
package io.grape.shards.legacy;

import org.jspecify.annotations.NullMarked;
