/**
 * Operating system and JVM utilities: native memory access, checksums, rate limiting, CPU affinity and child
 * processes.
 *
 * <p>This module depends on no other Grape module. Each class documents its thread safety. Start with
 * {@link io.grape.platform.HotPath}, which marks allocation-free code throughout Grape, and
 * {@link io.grape.platform.file.FileOps}.
 */
@NullMarked
package io.grape.platform;

import org.jspecify.annotations.NullMarked;
