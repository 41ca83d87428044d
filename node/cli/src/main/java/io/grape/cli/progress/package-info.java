/** The progress display that the commands and the demo share. It runs on the calling thread. */
@NullMarked
package io.grape.cli.progress;

import org.jspecify.annotations.NullMarked;
