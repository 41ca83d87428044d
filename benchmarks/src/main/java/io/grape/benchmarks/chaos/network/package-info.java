/** A network of the kernel's own between the nodes of a chaos run, and what can go wrong with its datagrams. */
@NullMarked
package io.grape.benchmarks.chaos.network;

import org.jspecify.annotations.NullMarked;
