package io.grape.cli;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/** An argument of the form {@code NAME=VALUE}. The name may contain {@code =} between double quotes, as paths do. */
record Assignment(String name, String value) {
    private static final Pattern SYNTAX = Pattern.compile("((?:[^=\"]++|\"[^\"]*+\")*+)=(.+)", Pattern.DOTALL);

    static Assignment parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        if (!parts.matches()) {
            throw new TypeConversionException("expected a name, '=' and a value, but got '" + text + "'");
        }
        return new Assignment(parts.group(1), parts.group(2));
    }
}
