/**
 * Tests for known journal and state machine pitfalls, and mutation tests that verify them. Consensus pitfalls are
 * tested in the raft module.
 */
package io.grape.chaos.pitfalls;
