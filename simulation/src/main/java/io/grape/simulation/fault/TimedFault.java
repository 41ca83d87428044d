package io.grape.simulation.fault;

/**
 * A fault and its injection time.
 *
 * @param atMs virtual milliseconds since the start of the run
 * @param fault the fault to inject
 */
public record TimedFault(int atMs, Fault fault) {}
