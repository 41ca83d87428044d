package io.grape.cli;

import io.grape.client.collection.Consistency;
import io.grape.codecs.GrapeException;
import io.grape.ingest.Import;
import io.grape.mapping.MappingException;
import io.grape.model.ModelException;
import io.grape.model.PointId;
import io.grape.model.key.ShardKey;
import picocli.CommandLine.TypeConversionException;

/** Parses the arguments whose types picocli does not know. */
final class Converters {
    private static final String AT_LEAST = "at-least:";

    private Converters() {}

    /** Parses a point id: an unsigned 64-bit integer, a UUID, or a text id as {@code grape ingest} maps it. */
    static PointId pointId(String text) {
        try {
            return Import.pointId(text);
        } catch (GrapeException | MappingException ex) {
            throw new TypeConversionException(ex.getMessage());
        }
    }

    /** Parses a shard key. Digits are a number unless they are in double quotes. */
    static ShardKey shardKey(String text) {
        if (text.isEmpty()) {
            // Most likely a shell variable is not set.
            throw new TypeConversionException("the shard key is missing; write the empty string as '\"\"'");
        }
        try {
            return Import.shardKey(text);
        } catch (ModelException ex) {
            throw new TypeConversionException(ex.getMessage());
        }
    }

    /** Parses a consistency level: {@code linearizable}, {@code local} or {@code at-least:INDEX}. */
    static Consistency consistency(String value) {
        if (value.equals("linearizable")) {
            return Consistency.LINEARIZABLE;
        }
        if (value.equals("local")) {
            return Consistency.LOCAL;
        }
        if (value.matches(AT_LEAST + "[0-9]{1,18}")) {
            long index = Long.parseLong(value.substring(AT_LEAST.length()));
            return new Consistency(Consistency.Kind.AT_LEAST_POSITION, index);
        }
        throw new TypeConversionException("expected linearizable, local or at-least:INDEX, but got '" + value + "'");
    }
}
