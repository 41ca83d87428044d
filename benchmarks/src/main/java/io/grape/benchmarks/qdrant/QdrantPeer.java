package io.grape.benchmarks.qdrant;

import io.grape.testbed.process.Subprocess;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that locate Qdrant, as a picocli mixin. */
public final class QdrantPeer {
    /** The {@code quantization_config} of a collection in the int8 configuration. */
    public static final Map<String, ?> INT8 = Map.of("scalar", Map.of("type", "int8", "always_ram", true));

    /** How many times the requested number of candidates an int8 search rescores. */
    public static final int OVERSAMPLING = 2;

    /** Help text for an option whose value goes to {@link ApiServer#at}. */
    public static final String URLS = ": its REST URL, and its gRPC URL unless that has the next port.";

    @Option(names = "--qdrant", paramLabel = "DIR", description = "Directory of qdrant, if not on the PATH.")
    private @Nullable Path directory;

    @Option(
            names = "--qdrant-build",
            paramLabel = "TEXT",
            description = "How Qdrant was built or obtained, for the report.")
    private String build = "not stated; use --qdrant-build";

    /** Returns the program, or null if it is not installed. */
    public @Nullable Path program() {
        return Subprocess.find("qdrant", directory);
    }

    /** Returns the version of a server, and how it was built. */
    public String describe(ApiServer server) {
        return server.version() + "; build: " + build;
    }
}
