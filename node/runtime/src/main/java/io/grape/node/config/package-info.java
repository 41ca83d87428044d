/**
 * Node configuration: self-validating settings records and their YAML parser.
 *
 * <p>The records are immutable and thread-safe. Start with {@link io.grape.node.config.NodeConfig}.
 */
@NullMarked
package io.grape.node.config;

import org.jspecify.annotations.NullMarked;
