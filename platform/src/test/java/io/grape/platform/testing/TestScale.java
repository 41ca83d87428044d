package io.grape.platform.testing;

/** The multiplier for the seeds, iterations and data sizes of tests: {@code -Dgrape.test.multiplier=N}, by default 1. */
public final class TestScale {
    private static final String PROPERTY = "grape.test.multiplier";

    public static final int MULTIPLIER = parse(System.getProperty(PROPERTY, "1"));

    private TestScale() {}

    /** Returns {@code count} times the multiplier. */
    public static int scaled(int count) {
        return Math.multiplyExact(count, MULTIPLIER);
    }

    private static int parse(String value) {
        if (!value.matches("[1-9][0-9]{0,5}")) {
            throw new IllegalArgumentException(PROPERTY + " must be an integer from 1 to 999999, but is " + value);
        }
        return Integer.parseInt(value);
    }
}
