/** Shard keys, which keep the points of a tenant or a document in one shard. */
@NullMarked
package io.grape.model.key;

import org.jspecify.annotations.NullMarked;
