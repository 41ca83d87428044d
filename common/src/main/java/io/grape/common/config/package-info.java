/** The annotation with which the records of every module declare the keys of the configuration. Start with {@link Setting}. */
@NullMarked
package io.grape.common.config;

import org.jspecify.annotations.NullMarked;
