package io.grape.cli;

import io.grape.client.PointIds;
import io.grape.codecs.GrapeException;
import java.util.UUID;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a point id: a UUID, or an unsigned 64-bit integer, which maps to the UUID whose upper half is zero. */
final class PointIdConverter implements ITypeConverter<UUID> {
    @Override
    public UUID convert(String text) {
        try {
            return PointIds.parse(text);
        } catch (GrapeException ex) {
            throw new TypeConversionException(ex.getMessage());
        }
    }
}
