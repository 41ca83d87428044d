package io.grape.benchmarks.replication;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A third-party Raft library that is not a dependency of the build.
 *
 * <p>Each has a directory next to {@code benchmarks/src/main/java} with a POM, a member main class (arguments: local
 * endpoint, all endpoints, data directory, whether to fsync) and a {@link LogClient} whose constructor takes the
 * endpoints and a listener.
 */
enum RaftLibrary {
    /** Uses a RocksDB log and Bolt RPC. Its serialization needs reflective access to JDK classes. */
    SOFA_JRAFT(
            "sofa-jraft",
            "SOFAJRaft 1.4.1",
            "jraft",
            "Jraft",
            List.of("lang", "util", "nio", "math", "util.concurrent")),
    /** Uses a segmented log and gRPC. */
    RATIS("ratis", "Apache Ratis 3.3.0", "ratis", "Ratis", List.of());

    private final String option;
    private final String displayName;
    private final String directory;
    private final String classPrefix;

    @SuppressWarnings("ImmutableEnumChecker") // Stream.toList returns an unmodifiable list
    private final List<String> jvmOptions;

    RaftLibrary(String option, String displayName, String directory, String classPrefix, List<String> openedPackages) {
        this.option = option;
        this.displayName = displayName;
        this.directory = directory;
        this.classPrefix = LogClient.class.getPackageName() + "." + classPrefix;
        this.jvmOptions = openedPackages.stream()
                .map(name -> "--add-opens=java.base/java." + name + "=ALL-UNNAMED")
                .toList();
    }

    /** Returns the library with the given {@code --peers} value, if any. */
    static Optional<RaftLibrary> forOption(String option) {
        return Arrays.stream(values())
                .filter(library -> library.option.equals(option))
                .findFirst();
    }

    /** Returns the {@code --peers} value that selects this library. */
    String option() {
        return option;
    }

    /** Returns the product name and version. */
    String displayName() {
        return displayName;
    }

    /** Returns the name of the source directory. */
    String directory() {
        return directory;
    }

    String memberClass() {
        return classPrefix + "Member";
    }

    String clientClass() {
        return classPrefix + "LogClient";
    }

    /** Returns additional JVM options for the members and the client. */
    List<String> jvmOptions() {
        return jvmOptions;
    }
}
