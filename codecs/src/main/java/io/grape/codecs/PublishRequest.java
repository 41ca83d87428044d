package io.grape.codecs;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.PublishCollectionDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The arguments of a {@code PublishCollection} message.
 *
 * @param name the collection's new name
 * @param aliases the aliases to add
 * @param mayReplace whether other collections may have these names
 */
public record PublishRequest(String name, List<String> aliases, boolean mayReplace) {
    /** Reads a message from its start. */
    public static PublishRequest of(PublishCollectionDecoder message) {
        List<String> aliases = new ArrayList<>();
        message.aliases().forEach(entry -> aliases.add(entry.alias()));
        return new PublishRequest(message.name(), aliases, message.mayReplace() == BooleanType.TRUE);
    }

    /** Returns the name, followed by the aliases. */
    public Stream<String> names() {
        return Stream.concat(Stream.of(name), aliases.stream());
    }
}
