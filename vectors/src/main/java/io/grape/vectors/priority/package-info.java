/** CPU affinity and background tasks. All classes are thread-safe. */
@NullMarked
package io.grape.vectors.priority;

import org.jspecify.annotations.NullMarked;
