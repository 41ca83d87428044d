/**
 * Tests that enforce project-wide rules: module dependencies, method length, forbidden APIs, and allocation-free hot
 * paths.
 *
 * <p>They are in this module because it is built last. They discover sources and class files from the repository
 * root, so new modules are checked automatically. Each rule is also tested against a violating example, to prove that
 * it can fail.
 */
package io.grape.benchmarks.gates;
