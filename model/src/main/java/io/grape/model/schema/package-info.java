/** Collection schemas, changes to them, and aliases. Start with {@link io.grape.model.schema.CollectionSchema}. */
@NullMarked
package io.grape.model.schema;

import org.jspecify.annotations.NullMarked;
