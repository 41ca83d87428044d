/**
 * Simulated nodes, which run production components in a virtual environment.
 *
 * <p>The production components are {@code InboundAgent} with request dispatch and sessions, {@code ConsensusAgent},
 * {@code JournalSyncAgent}, {@code Journal} with recovery and segment recycling, {@code ApplyAgent},
 * {@code StateMachine} and {@code QueryPool}.
 *
 * <p>{@link io.grape.simulation.world.VirtualNetwork} replaces Aeron, {@link io.grape.simulation.world.VirtualDisk}
 * replaces the file system, and seeded scheduling of duty cycles replaces threads. Points and snapshots are stored in
 * memory, and snapshots are durable immediately, so writing and verifying checkpoint files is not simulated. Each
 * node runs all its groups on one pipeline and syncs before acknowledging.
 */
@NullMarked
package io.grape.simulation.node;

import org.jspecify.annotations.NullMarked;
