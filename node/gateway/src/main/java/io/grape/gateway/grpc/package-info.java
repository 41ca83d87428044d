/**
 * The gRPC API: Qdrant's services, Grape's own from {@code grape.proto}, health and reflection.
 *
 * <p>Start with {@code Services}, the table of methods, and {@code UnaryHandler}, which runs each call on a virtual
 * thread. {@code RequestTrees} converts requests to their REST form, which the codecs of the model then decode.
 */
@NullMarked
package io.grape.gateway.grpc;

import org.jspecify.annotations.NullMarked;
