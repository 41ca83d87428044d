/**
 * Carries the native protocol over WebSockets, for clients that can reach only an HTTP port. Start with {@link
 * io.grape.gateway.relay.Relay}. Jetty's threads read the sockets, and one thread of the relay polls the members.
 */
@NullMarked
package io.grape.gateway.relay;

import org.jspecify.annotations.NullMarked;
