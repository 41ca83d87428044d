/**
 * Cluster administration, independent of the protocol. REST and gRPC both translate to
 * {@link io.grape.gateway.admin.AdminService}, which runs on their request threads.
 */
@NullMarked
package io.grape.gateway.admin;

import org.jspecify.annotations.NullMarked;
