/**
 * Builds a running node from the other modules, and manages its configuration and data directory. Start with
 * {@link io.grape.node.GrapeNode}.
 *
 * <pre>
 *  thread     agents                         owns
 *  pipeline   InboundAgent, ConsensusAgent   sessions, Raft state, journal writes
 *  sync       JournalSyncAgent               the durable position
 *  apply      ApplyAgent                     the state machines
 *  query      QueryWorker                    searchers and readers
 *  driver     Aeron media driver             sockets and term buffers
 * </pre>
 *
 * <p>This is the only part of the node that reads system properties and environment variables.
 */
@NullMarked
package io.grape.node;

import org.jspecify.annotations.NullMarked;
