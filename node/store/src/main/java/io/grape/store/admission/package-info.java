/**
 * The checks that a write passes on the leader before it enters the log. New rules for writes belong here.
 *
 * <p>{@link WriteValidator} runs on the ingress thread, and {@link UpdateValidator} on the admission thread.
 */
@NullMarked
package io.grape.store.admission;

import org.jspecify.annotations.NullMarked;
