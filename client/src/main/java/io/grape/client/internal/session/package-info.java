/**
 * The client's internal session layer: connections, leader discovery, retries and write sequencing.
 *
 * <p>Start with {@link io.grape.client.internal.session.ClientCore}, which accepts requests from any thread and passes them to
 * a single polling thread. That thread owns the remaining state. This layer reads only message headers and common
 * fields, never vectors. All I/O goes through {@link io.grape.client.internal.session.ClientNetwork}, so it can also run on a
 * simulated network.
 */
@NullMarked
package io.grape.client.internal.session;

import org.jspecify.annotations.NullMarked;
