/**
 * The checks that a write passes on the leader before it enters the log. New rules for writes belong here.
 *
 * <p>{@link WriteAdmission} lists them in order. A write by filter then runs a {@link CandidateScan}.
 */
@NullMarked
package io.grape.store.admission;

import org.jspecify.annotations.NullMarked;
