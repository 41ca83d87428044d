/**
 * The index of a multi-vector column. Each vector of a row is a <i>token</i>, which has a binary code and the number of its nearest
 * centroid. Start with {@link io.grape.vectors.tokens.TokenIndex}.
 *
 * <p>The index only proposes rows. This package does not deal with point ids, snapshots or stored vectors.
 */
@NullMarked
package io.grape.vectors.tokens;

import org.jspecify.annotations.NullMarked;
