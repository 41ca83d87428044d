/**
 * Reads the bodies of log entries, and the definitions in checkpoints and backups. Start at
 * {@link io.grape.model.log.LogDecoder}.
 *
 * <p>The format is derived from the request syntax, so this package resembles {@code io.grape.model.json}. It is
 * separate on purpose. The request syntax may change freely. This package must accept what a release accepted, with the
 * same meaning, and reject what it rejected, with the same error code, because replicas record that code. Any other
 * behaviour must depend on the feature version at the entry's index. See ADR 12.
 */
@NullMarked
package io.grape.model.log;

import org.jspecify.annotations.NullMarked;
