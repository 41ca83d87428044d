package io.grape.benchmarks.replication;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A peer whose libraries are on no class path of ours. Each has a directory beside {@code benchmarks/src/main/java} with a POM, a member
 * (arguments: its endpoint, those of all, a directory, whether it forces) and a {@link LogClient} (made of the endpoints and who hears outcomes).
 */
enum RaftLibrary {
    /** With its log in RocksDB, over Bolt. Its serialisation looks into the JDK's classes. */
    SOFA_JRAFT(
            "sofa-jraft",
            "SOFAJRaft 1.4.1",
            "jraft",
            "Jraft",
            List.of("lang", "util", "nio", "math", "util.concurrent")),
    /** With its segmented log, over gRPC. */
    RATIS("ratis", "Apache Ratis 3.3.0", "ratis", "Ratis", List.of());

    private final String option;
    private final String title;
    private final String directory;
    private final String classPrefix;

    @SuppressWarnings("ImmutableEnumChecker") // made by Stream.toList
    private final List<String> jvmOptions;

    RaftLibrary(String option, String title, String directory, String classPrefix, List<String> openedPackages) {
        this.option = option;
        this.title = title;
        this.directory = directory;
        this.classPrefix = LogClient.class.getPackageName() + "." + classPrefix;
        this.jvmOptions = openedPackages.stream()
                .map(name -> "--add-opens=java.base/java." + name + "=ALL-UNNAMED")
                .toList();
    }

    /** Returns the one that {@code --peers} calls so. */
    static Optional<RaftLibrary> named(String option) {
        return Arrays.stream(values())
                .filter(library -> library.option.equals(option))
                .findFirst();
    }

    /** Returns what {@code --peers} calls it. */
    String option() {
        return option;
    }

    /** Returns its name and version. */
    String title() {
        return title;
    }

    /** Returns the name of the directory of its sources. */
    String directory() {
        return directory;
    }

    String memberClass() {
        return classPrefix + "Member";
    }

    String clientClass() {
        return classPrefix + "LogClient";
    }

    /** Returns what its members and its client need besides the heap. */
    List<String> jvmOptions() {
        return jvmOptions;
    }
}
