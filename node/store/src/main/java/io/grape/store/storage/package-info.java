/**
 * The stores that hold a replica's points. Start with {@link CollectionStore}.
 *
 * <p>Only the apply thread writes to a store. Other threads read through views.
 */
@NullMarked
package io.grape.store.storage;

import org.jspecify.annotations.NullMarked;
