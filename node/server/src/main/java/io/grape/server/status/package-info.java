/** Renders a node's health probes, metrics and status pages on the caller's thread. The gateway serves them. */
@NullMarked
package io.grape.server.status;

import org.jspecify.annotations.NullMarked;
