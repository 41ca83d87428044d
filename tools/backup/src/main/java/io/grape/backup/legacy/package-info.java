/**
 * What only the data of earlier releases needs. All methods are thread-safe.
 *
 * <ul>
 *   <li>{@link io.grape.backup.legacy.OldManifests}: backups of 0.2.0, which have format 1, and of 0.3.0.
 * </ul>
 */
@NullMarked
package io.grape.backup.legacy;

import org.jspecify.annotations.NullMarked;
