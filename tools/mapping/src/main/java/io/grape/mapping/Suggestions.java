package io.grape.mapping;

/** Formats the options that error messages suggest. Thread-safe. */
public final class Suggestions {
    private Suggestions() {}

    /** Returns an option with its value, quoted so that it can be pasted into a shell. */
    public static String option(String name, String value) {
        return name + " " + (value.matches("\\w[\\w./=-]*") ? value : "'" + value.replace("'", "'\\''") + "'");
    }
}
