/**
 * Collects and assesses the status of all replicas, on the caller's thread. Not API.
 */
@NullMarked
package io.grape.client.internal.status;

import org.jspecify.annotations.NullMarked;
