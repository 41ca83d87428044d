package io.grape.cli;

import io.grape.client.collection.History;
import io.grape.model.ModelException;
import java.time.Instant;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a time of a collection's history. */
final class TimeConverter implements ITypeConverter<Instant> {
    static final String EXAMPLES = "such as 2027-01-05T09:30:00Z or \"10 minutes ago\"";

    @Override
    public Instant convert(String text) {
        try {
            return History.parseTime(text, Instant.now());
        } catch (ModelException invalid) {
            throw new TypeConversionException(String.valueOf(invalid.getMessage()));
        }
    }
}
