package io.grape.benchmarks.gates;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Locates the modules, sources and class files of the current checkout. */
final class Repository {
    private static final Pattern MODULE = Pattern.compile("<module>\\s*([^<\\s]+)\\s*</module>");

    private final Path root;
    private final List<String> modules;

    private Repository(Path root, List<String> modules) {
        this.root = root;
        this.modules = modules;
    }

    /** Searches upwards from the working directory for the nearest pom.xml that declares modules. */
    static Repository find() {
        for (Path directory = Path.of("").toAbsolutePath(); directory != null; directory = directory.getParent()) {
            Path pom = directory.resolve("pom.xml");
            List<String> modules = Files.exists(pom) ? modules(pom) : List.of();
            if (!modules.isEmpty()) {
                return new Repository(directory, modules);
            }
        }
        throw new IllegalStateException(
                "no pom.xml with modules above " + Path.of("").toAbsolutePath());
    }

    Path root() {
        return root;
    }

    /** Returns the paths of all leaf modules, such as {@code raft} and {@code node/store}. */
    List<String> modules() {
        return modules;
    }

    /** Returns a module's hand-written Java files for the source set "main" or "test". */
    List<Path> sources(String module, String sourceSet) {
        return files(root.resolve(module).resolve("src").resolve(sourceSet).resolve("java"), ".java");
    }

    /** Returns a module's compiler output directory for the source set "main" or "test". */
    Path classesDirectory(String module, String sourceSet) {
        return root.resolve(module).resolve("target").resolve(sourceSet.equals("main") ? "classes" : "test-classes");
    }

    /** Returns a module's class files for the source set "main" or "test". */
    List<Path> classFiles(String module, String sourceSet) {
        return files(classesDirectory(module, sourceSet), ".class");
    }

    /** Returns a path relative to the repository root. */
    String relativePath(Path path) {
        return root.relativize(path).toString();
    }

    static List<Path> files(Path directory, String suffix) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.filter(path -> path.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> modules(Path pom) {
        try {
            // Modules that a profile adds are not compiled by the default build.
            return MODULE.matcher(Files.readString(pom).split("<profiles>", 2)[0])
                    .results()
                    .map(result -> result.group(1))
                    .flatMap(module -> {
                        List<String> nested = modules(pom.resolveSibling(module).resolve("pom.xml"));
                        return nested.isEmpty()
                                ? Stream.of(module)
                                : nested.stream().map(name -> module + "/" + name);
                    })
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
