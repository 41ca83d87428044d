/**
 * What only the data of earlier releases needs. All methods are thread-safe.
 *
 * <ul>
 *   <li>{@link io.grape.store.legacy.ApplyRules}: log entries of 0.4.0, which has feature version 4, and of 0.5.0, which has version 5.
 * </ul>
 */
@NullMarked
package io.grape.store.legacy;

import org.jspecify.annotations.NullMarked;
