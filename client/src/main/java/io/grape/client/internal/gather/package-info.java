/**
 * Merges the replies to requests that span several Raft groups. Internal to the client.
 *
 * <p>A {@link io.grape.client.internal.gather.Gather} receives one outcome per part on the polling thread. It then calls the
 * request's handler once, with a frame in the same format as a single-group reply.
 */
@NullMarked
package io.grape.client.internal.gather;

import org.jspecify.annotations.NullMarked;
