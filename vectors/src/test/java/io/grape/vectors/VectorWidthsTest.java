package io.grape.vectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.grape.vectors.kernel.Kernels;
import java.io.BufferedReader;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Runs the kernel, quantization and graph tests at other SIMD widths. The width is fixed at JVM startup, so each runs
 * in a child process. Widths that the CPU lacks are emulated lane by lane, which tests the loop logic but not the
 * JIT's SIMD code.
 */
@Tag("slow")
class VectorWidthsTest {
    private static final String DONE = "@done ";

    @ParameterizedTest
    @ValueSource(ints = {128, 256, 512})
    void kernelQuantizationAndGraphTestsPassAtWidth(int bits) throws Exception {
        assumeTrue(bits != Kernels.vectorBytes() * Byte.SIZE, "this width is already covered by the current JVM");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        for (String flag : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            if (!flag.startsWith("-javaagent") && !flag.startsWith("-Xmx")) {
                command.add(flag);
            }
        }
        command.addAll(
                List.of("-Xmx512m", "-XX:MaxVectorSize=" + bits / Byte.SIZE, "-Dgrape.vector.bits=" + bits, "-cp"));
        command.addAll(List.of(System.getProperty("java.class.path"), Child.class.getName()));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (BufferedReader lines = process.inputReader()) {
            List<String> output = lines.lines().toList();

            assertThat(output)
                    .as("child summary: tests passed, tests failed, width in bits")
                    .anyMatch(line -> line.matches(".*" + DONE + "[1-9]\\d* 0 " + bits));
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    /** Entry point of the child JVM. */
    static final class Child {
        private Child() {}

        public static void main(String[] arguments) throws ClassNotFoundException {
            SummaryGeneratingListener summary = new SummaryGeneratingListener();
            LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                    .selectors(
                            selectClass("io.grape.vectors.kernel.KernelProperty"),
                            selectClass("io.grape.vectors.kernel.FastScanProperty"),
                            selectClass("io.grape.vectors.kernel.SliceScanProperty"),
                            selectClass("io.grape.vectors.kernel.TokenScanProperty"),
                            selectClass("io.grape.vectors.graph.QuantizedScorerProperty"),
                            selectClass("io.grape.vectors.graph.ScalarFallbackProperty"),
                            selectMethod(GraphSearchTest.class, "recallIsHighOnWordEmbeddings"))
                    .build();
            LauncherFactory.create().execute(request, summary);
            summary.getSummary()
                    .getFailures()
                    .forEach(
                            failure -> System.out.println(failure.getTestIdentifier() + ": " + failure.getException()));
            System.out.println(DONE
                    + summary.getSummary().getTestsSucceededCount()
                    + " "
                    + summary.getSummary().getTotalFailureCount()
                    + " "
                    + Kernels.vectorBytes() * Byte.SIZE);
        }
    }
}
