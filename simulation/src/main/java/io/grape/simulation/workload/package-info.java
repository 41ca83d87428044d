/**
 * The simulated client workload. Clients run the production session and retry logic on the virtual network, issue
 * random requests, and record calls and responses for linearizability checking.
 */
@NullMarked
package io.grape.simulation.workload;

import org.jspecify.annotations.NullMarked;
