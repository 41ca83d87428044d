package io.grape.vectors.id;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.openhft.chronicle.map.ChronicleMap;
import net.openhft.chronicle.values.Values;
import net.openhft.compiler.CompilerUtils;

/**
 * Build step that precompiles the classes that Chronicle Map would otherwise generate when a process opens its first
 * map.
 *
 * <p>Generating them costs seconds of CPU time at startup. Chronicle Map checks the class loader first, so packaging
 * them in the jar avoids this; they are not needed for correctness. A stamp file records the library versions, and
 * the step is skipped if they are unchanged.
 */
public final class IdMapClasses {
    private static final String STAMP = "META-INF/grape-id-map-classes";
    private static final long ENTRIES = 1024;

    private IdMapClasses() {}

    /**
     * Runs the build step.
     *
     * @param arguments a single argument, the class output directory
     */
    public static void main(String... arguments) throws IOException {
        Path classes = Path.of(arguments[0]);
        Path stamp = classes.resolve(STAMP);
        String libraries = libraries();
        if (Files.exists(stamp) && Files.readString(stamp).equals(libraries)) {
            return;
        }
        Map<String, byte[]> compiled = compile();
        for (Map.Entry<String, byte[]> entry : compiled.entrySet()) {
            Path file = classes.resolve(entry.getKey().replace('.', '/') + ".class");
            Files.createDirectories(file.getParent());
            Files.write(file, entry.getValue());
        }
        Files.createDirectories(stamp.getParent());
        Files.writeString(stamp, libraries);
    }

    private static String libraries() {
        return Stream.of(ChronicleMap.class, Values.class, CompilerUtils.class)
                .map(type -> type.getProtectionDomain().getCodeSource())
                .map(IdMapClasses::nameOf)
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private static String nameOf(CodeSource source) {
        return String.valueOf(Path.of(source.getLocation().getPath()).getFileName());
    }

    private static Map<String, byte[]> compile() {
        IdTable.create(ENTRIES).map().close();
        Map<String, byte[]> compiled = new HashMap<>();
        CompilerUtils.CACHED_COMPILER.updateFileManagerForClassLoader(
                ChronicleMap.class.getClassLoader(), files -> compiled.putAll(files.getAllBuffers()));
        return compiled;
    }
}
