package io.grape.cli;

import io.grape.client.ClientConfig;
import io.grape.client.GrapeClient;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.file.IoErrors;
import io.grape.server.security.ServerKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Connection options shared by all commands that contact a cluster. */
final class ClientOptions {
    private static final String API_KEY_ENV_VAR = "GRAPE_API_KEY";

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec command;

    @Option(
            names = {"-e", "--endpoints"},
            split = ",",
            paramLabel = "ADDRESS",
            defaultValue = "${env:GRAPE_ENDPOINTS:-localhost:9410}",
            description = "URL of any node or of a proxy, such as http://localhost:6333, or a node's UDP HOST:PORT. "
                    + "Default: the environment variable GRAPE_ENDPOINTS, or else localhost:9410")
    private List<String> endpoints = List.of();

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description = "Connection and request timeout. Default: ${DEFAULT-VALUE}")
    private int timeoutSeconds;

    @Option(
            names = "--api-key-file",
            paramLabel = "FILE",
            description = "Read the API key from the first line of this file. Default: the environment variable "
                    + API_KEY_ENV_VAR + ", or else " + ServerKey.VARIABLE)
    private @Nullable Path keyFile;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            defaultValue = "${env:GRAPE_TLS_CA}",
            description =
                    "Trust the CA certificates in this PEM file, and with UDP, use TLS. Default: the environment variable GRAPE_TLS_CA")
    private @Nullable Path tlsCa;

    /** Returns the API key in the file, else the one in the environment, else an empty array. */
    static byte[] credentials(@Nullable Path keyFile) {
        String key = System.getenv(API_KEY_ENV_VAR);
        if (keyFile != null) {
            try {
                key = Files.readString(keyFile).lines().findFirst().orElse("");
            } catch (IOException ex) {
                throw new GrapeException(
                        ErrorCode.INVALID_CONFIGURATION,
                        "cannot read API key file " + keyFile + ": " + IoErrors.reason(ex),
                        ex);
            }
        }
        if (keyFile != null && key != null && key.isBlank()) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "the first line of " + keyFile
                            + " is empty; it must hold a key, such as one printed by 'grape keys add'");
        }
        return key == null
                ? ServerKey.credentials(System.getenv())
                : key.strip().getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the arguments with which another command reaches the same cluster. */
    List<String> arguments() {
        return Stream.of("--endpoints", "--api-key-file", "--tls-ca")
                .flatMap(name -> command.findOption(name).originalStringValues().stream()
                        .flatMap(value -> Stream.of(name, value)))
                .toList();
    }

    GrapeClient connect() {
        return GrapeClient.connect(config().build());
    }

    /** Returns a client configuration builder initialized from these options. */
    ClientConfig.Builder config() {
        OptionRules.of(command).positive("--timeout");
        Duration timeout = Duration.ofSeconds(timeoutSeconds);
        return ClientConfig.builder()
                .endpoints(endpoints)
                .tlsCa(tlsCa)
                .connectTimeout(timeout)
                .requestTimeout(timeout)
                // A search uses one request slot per group.
                .maxInFlight(ClientConfig.MAX_IN_FLIGHT_LIMIT)
                .credentials(credentials(keyFile));
    }
}
