/**
 * Ingress: polls the transport, validates frames and requests, and copies them into the Raft pipeline.
 *
 * <p>Runs on a single thread. Requests that can be rejected from their content and the catalog never reach the log.
 * Conditions that depend on replicated state are checked again when the entry is applied.
 */
@NullMarked
package io.grape.server.ingress;

import org.jspecify.annotations.NullMarked;
