/**
 * Online backup and restore of a cluster, through the client API. {@link io.grape.backup.BackupRepository} owns the
 * stored format; see docs/design/backup.md.
 */
@NullMarked
package io.grape.backup;

import org.jspecify.annotations.NullMarked;
