/**
 * Executes the stages of a query on one read snapshot of one group. Runs on a query worker. Start with
 * {@link io.grape.engine.stage.StageExecutor}.
 */
@NullMarked
package io.grape.engine.stage;

import org.jspecify.annotations.NullMarked;
