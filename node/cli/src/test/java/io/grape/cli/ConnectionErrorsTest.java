package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.grape.platform.JavaCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every failure to connect gives one line of advice. */
class ConnectionErrorsTest {
    /** Answers with the status that the path starts with. */
    private static HttpServer server;

    @BeforeAll
    static void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                String text = exchange.getRequestURI().getPath().contains("json")
                        ? "{\"time\": 0, \"status\": {\"error\": \"the key \\\"a\\\" is unknown\"}}"
                        : "first\nsecond\u001b[2J";
                byte[] body = text.getBytes(StandardCharsets.US_ASCII);
                exchange.getResponseHeaders().add("Location", "https://elsewhere/relay");
                exchange.sendResponseHeaders(
                        Integer.parseInt(exchange.getRequestURI().getPath().substring(1, 4)), body.length);
                exchange.getResponseBody().write(body);
            }
        });
        server.start();
    }

    @AfterAll
    static void stop() {
        server.stop(0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http://SERVER/200            | 78 | Qdrant has no
            HTTP://SERVER/404/           | 78 | check the path prefix
            http://SERVER/301            | 78 | https://elsewhere
            http://SERVER/400            | 78 | try https://
            http://SERVER/401            |  3 | --api-key-file
            http://SERVER/403            |  3 | HTTP 403 (first second [2J)
            http://SERVER/403/json       |  3 | HTTP 403 (the key "a" is unknown)
            grpc://SERVER                | 78 | is not http://host[:port][/prefix]
            http://                      | 78 | is not http://host[:port][/prefix]
            http://localhost:70000       | 78 | is not http://host[:port][/prefix]
            http://me:secret@SERVER      | 78 | cannot have a user
            http://SERVER,localhost:9410 | 78 | cannot be mixed
            SERVER/grape                 | 78 | or a URL such as
            """)
    void permanentFailureIsExplained(String endpoint, int exitCode, String advice) {
        var text = new StringWriter();
        var writer = new PrintWriter(text, true);

        assertThat(GrapeCli.run(writer, writer, "status", "-e", resolve(endpoint)))
                .as("%s", text)
                .isEqualTo(exitCode);
        assertThat(text.toString()).hasLineCount(1).contains(advice).doesNotContain("secret");
    }

    /** Runs in a process, so that anything logged counts too. */
    @ParameterizedTest
    @Tag("slow")
    @CsvSource(delimiter = '|', textBlock = """
            http://SERVER/502     | HTTP 502
            http://127.0.0.1:1    | nothing accepts connections
            https://grape.invalid | does not resolve
            SERVER                | give a URL such as http://SERVER
            grape.invalid:9410    | no host name resolves
            """)
    void unreachableAddressFromTheEnvironmentIsExplained(String endpoint, String advice) throws IOException {
        List<String> command = new ArrayList<>(JavaCommand.of(GrapeCli.class.getName(), List.of()));
        command.removeIf(flag -> flag.contains("jdk.incubator.vector"));
        command.addAll(List.of("status", "--timeout", "3"));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("GRAPE_ENDPOINTS", resolve(endpoint));
        Process process = builder.start();

        assertThat(process.inputReader().readAllAsString()).hasLineCount(1).contains(resolve(advice));
        assertThat(process.onExit().join().exitValue()).isEqualTo(ExitCode.UNAVAILABLE);
    }

    private static String resolve(String text) {
        return text.replace("SERVER", "localhost:" + server.getAddress().getPort());
    }
}
