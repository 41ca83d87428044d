/**
 * Flyweights for reading and validating client requests in place.
 *
 * <p>The ingress thread uses them before a request is proposed, and the apply thread after it commits. This package
 * does not depend on sessions, Raft or Aeron.
 */
@NullMarked
package io.grape.store.request;

import org.jspecify.annotations.NullMarked;
