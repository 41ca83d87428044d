/**
 * Fault injection between nodes: message loss, duplication, delay and one-way partitions.
 *
 * <p>Disabled by default. Faults are applied on the thread that sends to peers and may be reconfigured from any
 * thread.
 */
@NullMarked
package io.grape.transport.fault;

import org.jspecify.annotations.NullMarked;
