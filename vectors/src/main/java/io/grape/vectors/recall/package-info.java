/**
 * Measures the recall of live queries, and chooses the least effort that meets a target. Start with {@link
 * io.grape.vectors.recall.RecallAudit}. Each replica calibrates itself, and nothing here is stored or replicated.
 */
@NullMarked
package io.grape.vectors.recall;

import org.jspecify.annotations.NullMarked;
