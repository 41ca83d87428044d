package io.grape.benchmarks.soak;

/**
 * A node's resource usage at one point in time.
 *
 * @param seconds time since the load started
 * @param heapMib heap in use after an explicit garbage collection
 * @param nativeMib anonymous resident memory, excluding the fixed, pre-touched heap
 * @param threads number of threads
 * @param files number of open file descriptors, including sockets and epoll instances
 * @param mappings number of memory mappings
 * @param sessions number of open client sessions
 * @param diskMib size of the data directory
 */
record ResourceSample(
        double seconds,
        double heapMib,
        double nativeMib,
        double threads,
        double files,
        double mappings,
        double sessions,
        double diskMib) {}
