/**
 * What only the data of earlier releases needs. All methods are thread-safe.
 *
 * <ul>
 *   <li>{@link io.grape.engine.legacy.Version4Filters}: writes by filter in the logs of 0.4.0, and those that 0.5.0 logged before its
 *       cluster had activated feature version 5.
 * </ul>
 */
@NullMarked
package io.grape.engine.legacy;

import org.jspecify.annotations.NullMarked;
