/**
 * The immutable results of {@link io.grape.client.ChangeFeed}.
 */
@NullMarked
package io.grape.client.feed;

import org.jspecify.annotations.NullMarked;
