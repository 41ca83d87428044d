package io.grape.cli;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.demo.cluster.ClusterRecord;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Role;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.node.config.ConfigPrinter;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeConfigFile;
import io.grape.server.security.ApiKey;
import io.grape.server.security.KeyFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fuzzes the parsers for configuration, API key and local cluster files. Every input must either parse or be rejected
 * with a message; any other exception or a hang is a bug. {@code -Dgrape.test.multiplier=100} runs 100 times as many
 * iterations.
 */
@Tag("fuzz")
class TextFuzzTest {
    private static final int ITERATIONS = scaled(400);
    private static final Set<ErrorCode> ALLOWED_ERRORS =
            EnumSet.of(ErrorCode.INVALID_CONFIGURATION, ErrorCode.DATA_CORRUPT);
    private static final List<String> EDGE_CASE_TOKENS = List.of(
            "null",
            "~",
            "{}",
            "[]",
            "-1",
            "0",
            "99999999999999999999",
            "1e400",
            ".nan",
            "0x",
            "'",
            "\"",
            "\t",
            "\u0000",
            "\uD800",
            "\uFEFF",
            "&a [*a]",
            "*b",
            "!!java.lang.Runtime {}",
            "!!binary x",
            "---",
            "...",
            "? :",
            "<<: {a: b}",
            "[[[[[[[[[[[[[[[[[[[[",
            "{a: {a: {a: {a: {a: ",
            "localhost:99999",
            "true",
            "force",
            "../../x");

    @TempDir
    private Path directory;

    /** The parser under test. */
    @FunctionalInterface
    private interface Reader {
        void read(Path file) throws IOException;
    }

    private static String mutate(String text, Random random) {
        StringBuilder result = new StringBuilder(text);
        int mutations = 1 + random.nextInt(4);
        for (int i = 0; i < mutations; i++) {
            int start = result.isEmpty() ? 0 : random.nextInt(result.length());
            int end = Math.min(result.length(), start + random.nextInt(12));
            switch (random.nextInt(4)) {
                case 0 -> result.replace(start, end, EDGE_CASE_TOKENS.get(random.nextInt(EDGE_CASE_TOKENS.size())));
                case 1 -> result.delete(start, end);
                case 2 -> result.insert(start, result.substring(start, end));
                default -> result.setLength(random.nextInt(result.length() + 1));
            }
        }
        return result.toString();
    }

    private void fuzz(String validText, Reader reader) throws IOException {
        Path file = directory.resolve("file");
        for (long seed = 1; seed <= ITERATIONS; seed++) {
            Random random = new Random(seed);
            byte[] bytes = mutate(validText, random).getBytes(StandardCharsets.UTF_8);
            if (random.nextInt(8) == 0 && bytes.length > 0) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            Files.write(file, bytes);
            try {
                reader.read(file);
            } catch (GrapeException rejection) {
                assertThat(ALLOWED_ERRORS)
                        .as("seed %d: %s", seed, rejection.getMessage())
                        .contains(rejection.code());
                assertThat(rejection.getMessage()).as("seed %d", seed).isNotBlank();
            } catch (IOException fault) {
                assertThat(fault).as("seed %d", seed).hasMessage(fault.getMessage());
            } catch (RuntimeException | StackOverflowError unexpected) {
                throw new AssertionError("seed " + seed + ": " + new String(bytes, StandardCharsets.UTF_8), unexpected);
            }
        }
    }

    @Test
    void fuzzConfigurationFile() throws IOException {
        String validText = ConfigPrinter.print(NodeConfig.single(directory, 9410));
        assertThat(NodeConfigFile.parse(validText, directory)).isNotNull();
        fuzz(validText, NodeConfigFile::load);
    }

    @Test
    void fuzzEnvironmentVariables() {
        List<String> names =
                List.of("GRAPE_RAFT_HEARTBEAT_MS", "GRAPE_CLUSTER_MEMBERS", "GRAPE_DATA_DIRECTORY", "GRAPE_X");
        for (long seed = 1; seed <= ITERATIONS; seed++) {
            Random random = new Random(seed);
            String name = names.get(random.nextInt(names.size()));
            String value = mutate("100", random);
            try {
                NodeConfigFile.single(directory, 9410, Map.of(name, value));
            } catch (GrapeException rejection) {
                assertThat(rejection.code()).as("seed %d", seed).isEqualTo(ErrorCode.INVALID_CONFIGURATION);
            }
        }
    }

    @Test
    void fuzzKeyFile() throws IOException {
        Path file = directory.resolve("keys.yaml");
        KeyFile.write(
                file,
                List.of(
                        ApiKey.generate("one", Role.READ, new SecureRandom()).key(),
                        ApiKey.generate("two", Role.ADMIN, new SecureRandom()).key()),
                null);
        fuzz(Files.readString(file), KeyFile::read);
    }

    @Test
    void fuzzClusterRecord() throws IOException {
        Path cluster = Files.createDirectory(directory.resolve("cluster"));
        new ClusterRecord(List.of(
                        new ClusterRecord.Member(1, 4711, 99, "127.0.0.1:9001"),
                        new ClusterRecord.Member(2, 4712, 99, "127.0.0.1:9002")))
                .write(cluster);
        Path record = cluster.resolve("cluster.yaml");
        fuzz(Files.readString(record), mutated -> {
            Files.copy(mutated, record, java.nio.file.StandardCopyOption.REPLACE_EXISTING);
            ClusterRecord.read(cluster);
        });
    }
}
