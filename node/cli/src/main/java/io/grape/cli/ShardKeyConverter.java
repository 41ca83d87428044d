package io.grape.cli;

import io.grape.ingest.Import;
import io.grape.model.ModelException;
import io.grape.model.key.ShardKey;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a shard key. Digits are a number unless they are in double quotes. */
final class ShardKeyConverter implements ITypeConverter<ShardKey> {
    @Override
    public ShardKey convert(String text) {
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
}
