/**
 * The wiring of a node, without threads or I/O. Real and simulated nodes both recover their groups into
 * {@link io.grape.node.assembly.LocalReplicas}, create a {@link io.grape.node.assembly.NodeAssembly}, and then schedule
 * its agents. Used by the thread that starts the node.
 */
@NullMarked
package io.grape.node.assembly;

import org.jspecify.annotations.NullMarked;
