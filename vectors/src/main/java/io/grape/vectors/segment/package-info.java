/**
 * Memory-mapped storage of rows and payloads, with the disk budget, the checkpoint manifest, and the reader pins that
 * keep files mapped during reads. Start with {@link RowTable}.
 *
 * <p>One thread writes, and any thread may read published rows. This package treats ids as opaque and does not depend
 * on queries or indexes.
 */
@NullMarked
package io.grape.vectors.segment;

import org.jspecify.annotations.NullMarked;
