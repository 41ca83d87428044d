/**
 * Maps the model to and from Jackson trees in the syntax of Qdrant's REST API. {@link io.grape.model.json.Trees}
 * converts those trees to JSON for people and to CBOR for the wire.
 *
 * <p>Decoders accept untrusted input and throw only {@link io.grape.model.ModelException}. A null member counts as
 * absent. Unknown members are ignored, except in filters and payload selectors. Encoded trees are meant to be written
 * or decoded, not inspected: they hold payloads as opaque nodes. All methods are thread-safe.
 *
 * <p>Vectors stay primitive arrays within trees. A new position for a vector in the syntax must be added to
 * {@link io.grape.model.json.RequestReader}.
 */
@NullMarked
package io.grape.model.json;

import org.jspecify.annotations.NullMarked;
