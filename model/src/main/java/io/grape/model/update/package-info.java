/** Write operations on points. Start with {@link io.grape.model.update.Update}. */
@NullMarked
package io.grape.model.update;

import org.jspecify.annotations.NullMarked;
