/**
 * The migration of release 0.2.0, which stages rows in a separate store and scans the whole shard to seal, install and
 * drop it. It is used only if the destination began its import before feature version 3, and can be deleted together
 * with the support for upgrades from 0.2.0. Start with {@link StagedShards}. Confined to the apply thread.
 */
@NullMarked
package io.grape.store.migration.staged;

import org.jspecify.annotations.NullMarked;
