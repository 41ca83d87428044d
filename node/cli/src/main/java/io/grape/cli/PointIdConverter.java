package io.grape.cli;

import io.grape.client.PointIds;
import io.grape.codecs.GrapeException;
import java.util.UUID;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads an id: a number from 0 to 2^64-1, which is the UUID whose upper half is zero, or a UUID. */
final class PointIdConverter implements ITypeConverter<UUID> {
    @Override
    public UUID convert(String text) {
        try {
            return PointIds.parse(text);
        } catch (GrapeException neither) {
            throw new TypeConversionException(neither.getMessage());
        }
    }
}
