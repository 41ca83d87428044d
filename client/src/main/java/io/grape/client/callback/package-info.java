/**
 * The callbacks and cursors of {@link io.grape.client.CallbackClient}, which run on the polling thread.
 */
@NullMarked
package io.grape.client.callback;

import org.jspecify.annotations.NullMarked;
