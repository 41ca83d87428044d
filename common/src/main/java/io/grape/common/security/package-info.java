/** The caller of a request, and what it may access. */
@NullMarked
package io.grape.common.security;

import org.jspecify.annotations.NullMarked;
