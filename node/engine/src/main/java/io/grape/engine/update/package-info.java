/**
 * The meaning of write operations. {@link io.grape.engine.update.CompiledBatch} applies them to an in-memory draft of one
 * point at a time, and never writes to a store. Used by the apply thread.
 */
@NullMarked
package io.grape.engine.update;

import org.jspecify.annotations.NullMarked;
