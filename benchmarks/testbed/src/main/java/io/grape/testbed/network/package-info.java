/** A virtual network of Linux namespaces for chaos tests, with packet-level fault injection. */
@NullMarked
package io.grape.testbed.network;

import org.jspecify.annotations.NullMarked;
