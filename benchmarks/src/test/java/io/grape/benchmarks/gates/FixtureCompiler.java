package io.grape.benchmarks.gates;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Compiles the source snippets used to test the code rules. */
final class FixtureCompiler {
    private FixtureCompiler() {}

    /**
     * Compiles sources into a directory.
     *
     * @param directory output directory for source and class files
     * @param sources compilation units, each with a package declaration and one public type
     * @return the class files
     */
    static List<Path> compile(Path directory, String... sources) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<Path> files = new ArrayList<>();
        try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
            for (String source : sources) {
                Path file = directory.resolve(typeName(source) + ".java");
                Files.writeString(file, source);
                files.add(file);
            }
            List<String> options = List.of("-d", directory.toString(), "-nowarn", "-XDsuppressNotes");
            boolean compiled = compiler.getTask(
                            null, manager, null, options, null, manager.getJavaFileObjectsFromPaths(files))
                    .call();
            if (!compiled) {
                throw new IllegalArgumentException("the example does not compile");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Repository.files(directory, ".class");
    }

    private static String typeName(String source) {
        return source.replaceFirst(
                "(?s).*?public (?:final |abstract )?(?:class|interface|@interface|record|enum) (\\w+).*", "$1");
    }
}
