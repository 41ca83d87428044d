/**
 * Small tools that clients and nodes share, such as the limits on load and memory. Unlike {@code platform}, this module runs
 * on every Java version that the client supports. Each class states which threads may call it.
 */
@NullMarked
package io.grape.common;

import org.jspecify.annotations.NullMarked;
