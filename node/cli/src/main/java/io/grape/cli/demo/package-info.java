/**
 * Implements {@code grape demo}, which loads word vectors into a local cluster, kills the leader and verifies that no
 * acknowledged write was lost.
 *
 * <p>Start at {@link io.grape.cli.demo.Demo}, which runs the steps on the calling thread. The system tests reuse the
 * individual steps. This package accesses the cluster only through the public client API.
 */
@NullMarked
package io.grape.cli.demo;

import org.jspecify.annotations.NullMarked;
