/**
 * Implements the calls of {@link io.grape.client.CollectionClient}: resolves names, and chooses between the plain and
 * the general messages. Not API. Start with {@link io.grape.client.internal.call.CollectionBinding}.
 */
@NullMarked
package io.grape.client.internal.call;

import org.jspecify.annotations.NullMarked;
