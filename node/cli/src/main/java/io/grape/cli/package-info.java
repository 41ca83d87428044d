/**
 * The {@code grape} command-line tool, with one picocli class per command. Start at {@link io.grape.cli.GrapeCli},
 * which dispatches commands and maps errors to exit codes.
 *
 * <p>Commands run on the main thread. They call other packages and print the results, and contain no consensus,
 * storage or search logic.
 */
@NullMarked
package io.grape.cli;

import org.jspecify.annotations.NullMarked;
