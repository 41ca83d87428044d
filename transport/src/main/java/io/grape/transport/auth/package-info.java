/**
 * Shared-secret authentication between nodes. A peer's messages are dropped until it completes a challenge-response
 * handshake.
 *
 * <p>Called by the transport on its polling thread. Independent of Raft and group membership.
 */
@NullMarked
package io.grape.transport.auth;

import org.jspecify.annotations.NullMarked;
