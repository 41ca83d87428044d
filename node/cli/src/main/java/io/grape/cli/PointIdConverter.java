package io.grape.cli;

import io.grape.codecs.GrapeException;
import io.grape.model.PointId;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a point id: a UUID or an unsigned 64-bit integer. */
final class PointIdConverter implements ITypeConverter<PointId> {
    @Override
    public PointId convert(String text) {
        try {
            return PointId.parse(text);
        } catch (GrapeException ex) {
            throw new TypeConversionException(ex.getMessage());
        }
    }
}
