/**
 * The immutable results of administration; see {@link io.grape.client.ClusterAdmin}.
 */
@NullMarked
package io.grape.client.admin;

import org.jspecify.annotations.NullMarked;
