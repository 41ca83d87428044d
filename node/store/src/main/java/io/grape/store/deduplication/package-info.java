/**
 * The replicated client sessions, with which a retried write is applied only once. Start with {@link
 * WriteDeduplicator}.
 *
 * <p>Only the apply thread modifies them.
 */
@NullMarked
package io.grape.store.deduplication;

import org.jspecify.annotations.NullMarked;
