/**
 * Finds expired points and describes their deletion. A leader's monitor thread runs an {@link io.grape.store.expiry.ExpiryScan}
 * for each collection, and every replica's apply thread reads the resulting {@link io.grape.store.expiry.ExpiryBatch}.
 */
@NullMarked
package io.grape.store.expiry;

import org.jspecify.annotations.NullMarked;
