/** Which of a process's threads the system prefers where there are more than cores. Any thread; knows nothing of vectors. */
@NullMarked
package io.grape.vectors.priority;

import org.jspecify.annotations.NullMarked;
