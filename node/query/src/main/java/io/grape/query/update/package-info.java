/**
 * The meaning of write operations. {@link io.grape.query.update.CompiledBatch} applies them to an in-memory draft of one
 * point at a time, and never writes to a store. Used by the apply thread.
 */
@NullMarked
package io.grape.query.update;

import org.jspecify.annotations.NullMarked;
