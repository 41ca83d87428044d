/**
 * Client sessions, reply publishing and error messages.
 *
 * <p>The ingress thread owns the sessions. Any thread may look up a session in the registry and respond through its
 * own {@link io.grape.server.session.ReplyPublisher}.
 */
@NullMarked
package io.grape.server.session;

import org.jspecify.annotations.NullMarked;
