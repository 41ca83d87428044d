/** Read requests and their results. Start with {@link io.grape.model.query.QueryRequest}. */
@NullMarked
package io.grape.model.query;

import org.jspecify.annotations.NullMarked;
