package io.grape.benchmarks.gates;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("extended")
class CodeConventionsTest {
    private static final Repository REPOSITORY = Repository.find();

    /** Packages that may write to the console and exit the process. */
    private static final List<String> CONSOLE_PACKAGES =
            List.of("io/grape/cli/", "io/grape/benchmarks/", "io/grape/testbed/");

    /** Modules that must use an injected clock. */
    private static final Set<String> INJECTED_CLOCK_MODULES =
            Set.of("platform", "codecs", "transport", "raft", "shards", "vectors");

    /** These read exceptions of the JDK, Aeron or Jackson, which have nothing but a message to tell them apart. */
    private static final Set<String> FOREIGN_MESSAGE_READERS = Set.of(
            "DiskFullClassifier.java",
            "FatalHandler.java",
            "JsonBody.java",
            "NodeTransport.java",
            "Parsers.java",
            "ThrottledErrorHandler.java");

    @TempDir
    Path directory;

    @Test
    void everyModuleIsChecked() {
        assertThat(REPOSITORY.modules()).containsExactlyInAnyOrderElementsOf(ModuleDependencies.ALLOWED.keySet());
        for (String module : REPOSITORY.modules()) {
            if (!REPOSITORY.sources(module, "main").isEmpty()) {
                assertThat(REPOSITORY.classFiles(module, "main"))
                        .as("class files of %s; run this through ./mvnw verify, which compiles every module", module)
                        .isNotEmpty();
            }
        }
    }

    @Test
    void methodsAreShort() {
        List<Path> sources = new ArrayList<>();
        for (String module : REPOSITORY.modules()) {
            sources.addAll(REPOSITORY.sources(module, "main"));
            sources.addAll(REPOSITORY.sources(module, "test"));
        }
        assertThat(sources).hasSizeGreaterThan(10);
        assertThat(SourceRules.violations(sources)).isEmpty();
    }

    @Test
    void everyPackageHasPackageInfo() {
        Set<String> undocumented = new TreeSet<>();
        for (String module : REPOSITORY.modules()) {
            for (Path source : REPOSITORY.sources(module, "main")) {
                if (!Files.exists(source.resolveSibling("package-info.java"))) {
                    undocumented.add(REPOSITORY.relativePath(source.getParent()));
                }
            }
        }
        assertThat(undocumented).as("packages without package-info.java").isEmpty();
    }

    @Test
    void noForbiddenApiIsUsed() {
        List<String> violations = new ArrayList<>();
        for (String module : REPOSITORY.modules()) {
            violations.addAll(
                    ForbiddenApis.violations(REPOSITORY.classFiles(module, "test"), ForbiddenApis.EVERYWHERE));
            for (Path classFile : REPOSITORY.classFiles(module, "main")) {
                Map<String, String> banned = new HashMap<>(ForbiddenApis.EVERYWHERE);
                String name = REPOSITORY
                        .classesDirectory(module, "main")
                        .relativize(classFile)
                        .toString()
                        .replace('\\', '/');
                if (CONSOLE_PACKAGES.stream().noneMatch(name::startsWith)) {
                    banned.putAll(ForbiddenApis.MAIN);
                }
                if (INJECTED_CLOCK_MODULES.contains(module)) {
                    banned.putAll(ForbiddenApis.INJECTED_CLOCK);
                }
                violations.addAll(ForbiddenApis.violations(List.of(classFile), banned));
            }
        }
        assertThat(violations).isEmpty();
    }

    @Test
    void noShippedCodeParsesAnErrorMessage() {
        List<Path> sources = REPOSITORY.modules().stream()
                .flatMap(module -> REPOSITORY.sources(module, "main").stream())
                .toList();
        assertThat(MessageParsing.files(sources))
                .as("files that inspect the text of an error; use GrapeException.details() instead")
                .containsExactlyInAnyOrderElementsOf(FOREIGN_MESSAGE_READERS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "return e.getMessage().contains(\"x\");",
                "String text = String.valueOf(e.getMessage()); return text.startsWith(\"x\");",
                "return PATTERN.matcher(e.getMessage()).find();",
                "return message.indexOf(\"x\") > 0;"
            })
    void detectsMessageParsing(String body) throws IOException {
        String source = "class A { boolean m(Exception e, String message) { %s } }";
        Path parses = Files.writeString(directory.resolve("Parses.java"), source.formatted(body));
        Path prints = Files.writeString(
                directory.resolve("Prints.java"),
                source.formatted("log(e.getMessage() + message); return name.contains(\"x\");"));
        assertThat(MessageParsing.files(List.of(parses, prints))).containsExactly("Parses.java");
    }

    @Test
    void detectsLongMethod() throws IOException {
        assertThat(sourceViolations("class A {\n void m() {\n" + "\n".repeat(69) + "}\n}"))
                .containsExactly("2: method m has 71 lines; the limit is 70");
        assertThat(sourceViolations("class A {\n void m() {\n" + "\n".repeat(68) + "}\n}"))
                .isEmpty();
    }

    @Test
    void detectsEveryForbiddenApi() {
        List<Path> classFiles = FixtureCompiler.compile(directory, """
                package bad;
                public class Example {
                    void m() {
                        try {
                            System.out.println(System.currentTimeMillis());
                            System.err.println();
                            Thread.sleep(1);
                            System.exit(1);
                        } catch (InterruptedException e) {
                            e.printStackTrace();
                        }
                    }
                    sun.misc.Unsafe unsafe;
                    int n() { return unsafe.pageSize(); }
                }
                """);
        Map<String, String> banned = new HashMap<>(ForbiddenApis.EVERYWHERE);
        banned.putAll(ForbiddenApis.MAIN);
        banned.putAll(ForbiddenApis.INJECTED_CLOCK);
        assertThat(ForbiddenApis.violations(classFiles, banned))
                .extracting(v -> v.replaceAll(": .*", ""))
                .containsExactly(
                        "bad.Example.m uses java/lang/System.out",
                        "bad.Example.m uses java/lang/System.currentTimeMillis",
                        "bad.Example.m uses java/lang/System.err",
                        "bad.Example.m uses java/lang/Thread.sleep",
                        "bad.Example.m uses java/lang/System.exit",
                        "bad.Example.m uses java/lang/InterruptedException.printStackTrace",
                        "bad.Example.n uses sun/misc/Unsafe.pageSize");
    }

    private List<String> sourceViolations(String source) throws IOException {
        Path file = Files.writeString(directory.resolve("Example.java"), source);
        return SourceRules.violations(List.of(file)).stream()
                .map(violation ->
                        violation.substring(file.toString().length() + 1).strip())
                .toList();
    }
}
