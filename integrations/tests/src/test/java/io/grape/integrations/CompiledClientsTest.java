package io.grape.integrations;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the same short program with Qdrant's Go client and with its Rust client. */
class CompiledClientsTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void goClientFindsTheMatchingFilms(int nodes) throws Exception {
        check(nodes, "go", "-C", "src/test/go", "run", ".");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    @Tag("slow")
    void rustClientFindsTheMatchingFilms(int nodes) throws Exception {
        check(
                nodes,
                "cargo",
                "run",
                "-q",
                "--locked",
                "--manifest-path=src/test/rust/Cargo.toml",
                "--target-dir=target/rust");
    }

    private static void check(int nodes, String... command) throws Exception {
        String port = Integer.toString(ProcessCluster.shared(nodes).grpcPort(nodes));

        assertThat(Programs.run(Map.of("GRAPE_GRPC_PORT", port), command)).contains("2 Alien\n1 Brazil\n1 left");
    }
}
