/**
 * Logging configuration. Logback discovers it through {@link java.util.ServiceLoader} when the first logger is
 * created.
 */
@NullMarked
package io.grape.cli.log;

import org.jspecify.annotations.NullMarked;
