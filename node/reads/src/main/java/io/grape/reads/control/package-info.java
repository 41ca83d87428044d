/** Reports status, routes and collections, and starts compactions and purges. */
@NullMarked
package io.grape.reads.control;

import org.jspecify.annotations.NullMarked;
