/**
 * Nodes that show each other that they know the cluster's secret, before anything that they send is believed.
 *
 * <p>Called by the transport on its polling thread. Knows nothing of Raft, nor of who is a member.
 */
@NullMarked
package io.grape.transport.auth;

import org.jspecify.annotations.NullMarked;
