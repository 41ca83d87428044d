/**
 * Points in encoded form, for {@link io.grape.client.BulkClient} and the callback API.
 */
@NullMarked
package io.grape.client.bulk;

import org.jspecify.annotations.NullMarked;
