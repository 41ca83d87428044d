/**
 * Client authentication: API keys, principals and the pluggable {@code Authenticator} interface.
 *
 * <p>This package is independent of sessions and the wire protocol. The ingress thread calls it for each connection
 * attempt, and for each request on a shared session.
 */
@NullMarked
package io.grape.server.security;

import org.jspecify.annotations.NullMarked;
