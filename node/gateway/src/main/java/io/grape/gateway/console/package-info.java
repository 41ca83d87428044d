/**
 * Serves the web console. Its sources are this package's resources: ES modules that need no build step. Start reading
 * at {@code main.js}.
 */
@NullMarked
package io.grape.gateway.console;

import org.jspecify.annotations.NullMarked;
