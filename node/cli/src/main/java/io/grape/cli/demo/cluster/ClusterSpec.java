package io.grape.cli.demo.cluster;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.JavaCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Specification of a {@link LocalCluster}.
 *
 * @param nodes number of processes, 1 to 9; an even count tolerates no more failures than the next lower odd count
 * @param directory root directory, with one subdirectory per node for its configuration, data and log
 * @param program command that starts a node; {@code serve --config FILE} is appended
 * @param syncPolicy force, async or none
 */
public record ClusterSpec(int nodes, Path directory, List<String> program, String syncPolicy) {
    private static final int MAX_NODES = 9;
    private static final int MIN_PROCESSORS = 2;
    private static final String PROCESSORS_FLAG = "-XX:ActiveProcessorCount=";

    /** Validates the node count. */
    public ClusterSpec {
        if (nodes < 1 || nodes > MAX_NODES) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "the number of nodes must be 1 to " + MAX_NODES + ", got " + nodes);
        }
        if (!List.of("force", "async", "none").contains(syncPolicy)) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "the sync policy must be force, async or none, got '" + syncPolicy + "'");
        }
        program = List.copyOf(program);
    }

    /**
     * Creates a specification whose nodes inherit this JVM's class path and options.
     *
     * @param mainClass main class of the node processes
     * @param jvmOptions additional JVM options, such as the heap size
     */
    public ClusterSpec(int nodes, Path directory, String mainClass, String syncPolicy, List<String> jvmOptions) {
        this(nodes, directory, JavaCommand.of(mainClass, jvmOptions), syncPolicy);
    }

    /**
     * Returns a specification whose nodes have this JVM's heap size and divide its processors among themselves.
     *
     * @param jvmOptions additional JVM options
     */
    public static ClusterSpec sharingMachine(
            int nodes, Path directory, String mainClass, String syncPolicy, List<String> jvmOptions) {
        List<String> flags = JavaCommand.inheritableFlags();
        List<String> options = new ArrayList<>(
                flags.stream().filter(flag -> flag.startsWith("-Xm")).toList());
        int processors = Runtime.getRuntime().availableProcessors();
        if (processors > MIN_PROCESSORS && flags.stream().noneMatch(flag -> flag.startsWith(PROCESSORS_FLAG))) {
            options.add(PROCESSORS_FLAG + Math.max(MIN_PROCESSORS, processors / Math.max(1, nodes)));
        }
        options.addAll(jvmOptions);
        return new ClusterSpec(nodes, directory, mainClass, syncPolicy, options);
    }
}
