/** What both protocols share: settings, access control, the request budget, operations and the mapping of errors. */
@NullMarked
package io.grape.gateway.core;

import org.jspecify.annotations.NullMarked;
