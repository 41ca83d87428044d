/**
 * The binary formats shared by all modules: the SBE schema and the flyweights generated from it.
 *
 * <p>The schema is {@code src/main/sbe/grape-codecs.xml}; {@code io.grape.codecs.sbe} is generated from it at build
 * time. Flyweights are not thread-safe. This module depends on no other Grape module.
 */
@NullMarked
package io.grape.codecs;

import org.jspecify.annotations.NullMarked;
