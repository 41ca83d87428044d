/**
 * Finds and replaces the {@linkplain io.grape.model.Vector.Document documents} of decoded requests.
 *
 * <p>{@link io.grape.model.embedding.DefaultModels} first gives each text its model. {@link io.grape.model.embedding.Documents}
 * then lists the texts for the client's embedder, and puts its vectors in their places. Both run on the thread of the request.
 */
@NullMarked
package io.grape.model.embedding;

import org.jspecify.annotations.NullMarked;
