/**
 * Java Flight Recorder events that help explain latency spikes.
 *
 * <p>Events are emitted on the thread where they occur, and never for a normal write or search. Their cost is
 * negligible when no recording is active.
 */
@NullMarked
package io.grape.server.events;

import org.jspecify.annotations.NullMarked;
