/**
 * The Raft groups hosted on this node. Start with {@link HostedGroups}, which any thread may use.
 */
@NullMarked
package io.grape.store.group;

import org.jspecify.annotations.NullMarked;
