package io.grape.benchmarks.gates;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Checks that {@code bin/jvm-flags} forces inlining of hot methods that take or return SIMD vectors. A vector passed
 * across a call is allocated on the heap, and the JIT's own inlining decisions depend on compilation order.
 */
class VectorInliningTest {
    private static final String INLINE_FLAG_PREFIX = "-XX:CompileCommand=inline,";
    private static final Repository REPOSITORY = Repository.find();

    @Test
    void inlineFlagsCoverAllHotMethodsWithVectorSignatures() throws IOException {
        List<String> patterns = Files.readAllLines(REPOSITORY.root().resolve("bin/jvm-flags")).stream()
                .filter(flag -> flag.startsWith(INLINE_FLAG_PREFIX))
                .map(flag -> flag.substring(INLINE_FLAG_PREFIX.length()).replace("*", ".*"))
                .toList();
        List<String> methods = hotMethodsWithVectors();

        assertThat(methods).isNotEmpty().allMatch(method -> patterns.stream().anyMatch(method::matches));
        assertThat(patterns).allMatch(pattern -> methods.stream().anyMatch(method -> method.matches(pattern)));
    }

    private static List<String> hotMethodsWithVectors() throws IOException {
        List<Path> classFiles = REPOSITORY.classFiles("vectors", "main");
        List<String> hotMethods = HotPathRules.annotatedMethods(classFiles);
        List<String> vectorMethods = new ArrayList<>();
        for (Path file : classFiles) {
            ClassModel type = ClassFile.of().parse(file);
            String owner = type.thisClass().asInternalName().replace('/', '.');
            for (MethodModel method : type.methods()) {
                String name = method.methodName().stringValue();
                if (method.methodType().stringValue().contains("jdk/incubator/vector/")
                        && hotMethods.contains(owner + "." + name)) {
                    vectorMethods.add(owner + "::" + name);
                }
            }
        }
        return vectorMethods;
    }
}
