/**
 * Calls the OpenAI-compatible endpoints of the embedding models that an operator has configured.
 *
 * <p>Start with {@link io.grape.server.embedding.EmbeddingEndpoint}. Each request waits on a virtual thread of its own.
 */
@NullMarked
package io.grape.server.embedding;

import org.jspecify.annotations.NullMarked;
