package io.grape.server.security;

import io.grape.codecs.Role;

/**
 * The authenticated identity of a session.
 *
 * @param name the key name or another identifier; it is logged, so it must not be secret
 * @param role the granted role
 */
public record Principal(String name, Role role) {
    /** The principal of every client when authentication is disabled. */
    public static final Principal ANONYMOUS = new Principal("anonymous", Role.ADMIN);
}
