package io.grape.cli;

import io.grape.codecs.GrapeException;
import io.grape.ingest.Import;
import io.grape.mapping.MappingException;
import io.grape.model.PointId;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a point id: an unsigned 64-bit integer, a UUID, or a text id as {@code grape ingest} maps it. */
final class PointIdConverter implements ITypeConverter<PointId> {
    @Override
    public PointId convert(String text) {
        try {
            return Import.pointId(text);
        } catch (GrapeException | MappingException ex) {
            throw new TypeConversionException(ex.getMessage());
        }
    }
}
