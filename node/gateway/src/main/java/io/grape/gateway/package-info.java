/**
 * Serves Qdrant's REST and gRPC APIs, cluster administration and the web console by calling the native client.
 *
 * <p>The gateway holds no query logic and runs only on its own threads. Start reading at
 * {@link io.grape.gateway.Gateway}.
 */
@NullMarked
package io.grape.gateway;

import org.jspecify.annotations.NullMarked;
