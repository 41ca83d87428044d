package io.grape.codecs;

/** What clients and nodes must agree on about the numbers of writes, and the schema cannot say. */
public final class Sequences {
    /**
     * How far a write's {@code sequence} may lie above its {@code acknowledgedThrough}: nodes remember so many outcomes of each client
     * (docs/adr/0004, 0105). A power of two. Replicas that differ in it decide differently.
     */
    public static final int WINDOW = 1024;

    private Sequences() {}
}
