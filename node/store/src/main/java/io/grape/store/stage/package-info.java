/**
 * Executes the stages of a query on one read snapshot of one group. Runs on a query worker. Start with
 * {@link io.grape.store.stage.StageExecutor}.
 */
@NullMarked
package io.grape.store.stage;

import org.jspecify.annotations.NullMarked;
