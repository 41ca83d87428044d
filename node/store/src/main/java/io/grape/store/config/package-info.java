/** Immutable settings for request limits and indexes. */
@NullMarked
package io.grape.store.config;

import org.jspecify.annotations.NullMarked;
