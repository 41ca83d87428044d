/**
 * Node configuration: settings records and their YAML parser. Each key is declared by one
 * {@link io.grape.common.config.Setting} on a record component. Constructors check what a range cannot express.
 *
 * <p>The records are immutable and thread-safe. Start with {@link io.grape.node.config.NodeConfig}.
 */
@NullMarked
package io.grape.node.config;

import org.jspecify.annotations.NullMarked;
