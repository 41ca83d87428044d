/**
 * File system access: atomic replacement, lock files, and interfaces through which tests inject disk faults.
 */
@NullMarked
package io.grape.platform.file;

import org.jspecify.annotations.NullMarked;
