/**
 * Immutable settings for request limits and indexes, and {@link io.grape.store.config.Setting}, with which the records of
 * every module declare the keys of the node's configuration.
 */
@NullMarked
package io.grape.store.config;

import org.jspecify.annotations.NullMarked;
