package io.grape.benchmarks.gates;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LineMap;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Checks the length of methods, using the javac parser. */
final class SourceRules {
    static final int MAX_METHOD_LINES = 70;

    private SourceRules() {}

    /** Returns one message for each method that is too long. */
    static List<String> violations(List<Path> files) {
        List<String> violations = new ArrayList<>();
        parse(
                files,
                (unit, positions) -> new MethodScanner(fileOf(unit), unit, positions, violations).scan(unit, null));
        return violations;
    }

    /** Passes the syntax tree of each file to a visitor. */
    static void parse(List<Path> files, BiConsumer<CompilationUnitTree, SourcePositions> visitor) {
        if (files.isEmpty()) {
            return;
        }
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, manager, null, List.of("-proc:none"), null, manager.getJavaFileObjectsFromPaths(files));
            SourcePositions positions = Trees.instance(task).getSourcePositions();
            task.parse().forEach(unit -> visitor.accept(unit, positions));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Path fileOf(CompilationUnitTree unit) {
        return Path.of(unit.getSourceFile().toUri());
    }

    private static final class MethodScanner extends TreeScanner<Void, Void> {
        private final Path file;
        private final CompilationUnitTree unit;
        private final SourcePositions positions;
        private final List<String> violations;

        MethodScanner(Path file, CompilationUnitTree unit, SourcePositions positions, List<String> violations) {
            this.file = file;
            this.unit = unit;
            this.positions = positions;
            this.violations = violations;
        }

        @Override
        public Void visitMethod(MethodTree method, Void unused) {
            LineMap map = unit.getLineMap();
            long firstLine = map.getLineNumber(positions.getStartPosition(unit, method));
            long lastLine = map.getLineNumber(positions.getEndPosition(unit, method));
            if (lastLine - firstLine + 1 > MAX_METHOD_LINES) {
                violations.add(file + ":" + firstLine + ": method " + method.getName() + " has "
                        + (lastLine - firstLine + 1) + " lines; the limit is " + MAX_METHOD_LINES);
            }
            return super.visitMethod(method, unused);
        }
    }
}
