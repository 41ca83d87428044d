/**
 * Java Flight Recorder events for shard migrations and consistency checks.
 */
@NullMarked
package io.grape.store.events;

import org.jspecify.annotations.NullMarked;
