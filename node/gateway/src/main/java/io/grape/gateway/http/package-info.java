/** The HTTP server: routing, browser checks and request limits. Each request runs on its own virtual thread. */
@NullMarked
package io.grape.gateway.http;

import org.jspecify.annotations.NullMarked;
