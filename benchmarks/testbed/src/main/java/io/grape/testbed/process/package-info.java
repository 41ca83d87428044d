/** Starts nodes, child JVMs and external commands, and prepares their files. Instances are not thread-safe. */
@NullMarked
package io.grape.testbed.process;

import org.jspecify.annotations.NullMarked;
