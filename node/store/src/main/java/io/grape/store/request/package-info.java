/**
 * Views of requests, the errors that several handlers share, and the interfaces through which handlers reply.
 *
 * <p>A view is a flyweight, so each thread needs its own.
 */
@NullMarked
package io.grape.store.request;

import org.jspecify.annotations.NullMarked;
