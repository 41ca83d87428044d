package io.grape.cli;

import io.grape.model.ModelException;
import java.util.Collection;
import java.util.function.Supplier;
import picocli.CommandLine.TypeConversionException;
import tools.jackson.core.JacksonException;

/** An argument has invalid content. Reported without the usage help, which would push the message off the screen. */
final class ArgumentException extends RuntimeException {
    private static final long serialVersionUID = 1;

    ArgumentException(String message) {
        super(message);
    }

    ArgumentException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Rejects an option that names something that does not exist. */
    static <T> void requireAmong(String option, T value, Collection<T> existing) {
        if (!existing.contains(value)) {
            throw new ArgumentException(option + ": '" + value + "' does not exist; expected one of " + existing);
        }
    }

    /** Runs a parser and attributes its errors to the named argument. */
    static <T> T parsing(String argument, Supplier<T> parser) {
        try {
            return parser.get();
        } catch (ModelException | TypeConversionException invalid) {
            throw new ArgumentException(argument + ": " + invalid.getMessage(), invalid);
        } catch (JacksonException invalid) {
            String location = invalid.getLocation() == null
                    ? ""
                    : " at line " + invalid.getLocation().getLineNr() + ", column "
                            + invalid.getLocation().getColumnNr();
            throw new ArgumentException(
                    argument + ": invalid JSON" + location + ": " + invalid.getOriginalMessage(), invalid);
        }
    }
}
