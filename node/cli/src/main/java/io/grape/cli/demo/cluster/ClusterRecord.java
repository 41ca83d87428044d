package io.grape.cli.demo.cluster;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Describes the processes of a detached local cluster. Stored in the cluster directory so that a later command can
 * find and stop them.
 *
 * @param members nodes in ascending id order
 */
public record ClusterRecord(List<Member> members) {
    private static final String FILE_NAME = "cluster.yaml";

    /**
     * A node process.
     *
     * @param nodeId node id
     * @param processId OS process id
     * @param startedMs process start time in epoch milliseconds, used to detect pid reuse
     * @param endpoint client address as host:port
     */
    public record Member(int nodeId, long processId, long startedMs, String endpoint) {
        /** Returns the process if it is still alive. */
        public Optional<ProcessHandle> process() {
            return ProcessHandle.of(processId)
                    .filter(handle -> startTimeMs(handle) == startedMs)
                    .filter(ProcessHandle::isAlive);
        }
    }

    private static long startTimeMs(ProcessHandle process) {
        return process.info()
                .startInstant()
                .map(instant -> instant.toEpochMilli())
                .orElse(0L);
    }

    /** Creates a record of a running cluster. */
    public static ClusterRecord of(LocalCluster cluster) {
        List<Member> members = new ArrayList<>();
        for (int nodeId = 1; nodeId <= cluster.size(); nodeId++) {
            long processId = cluster.pid(nodeId);
            long startedMs =
                    ProcessHandle.of(processId).map(ClusterRecord::startTimeMs).orElse(0L);
            members.add(new Member(nodeId, processId, startedMs, cluster.endpoint(nodeId)));
        }
        return new ClusterRecord(members);
    }

    /** Writes this record to {@code cluster.yaml} in the given directory. */
    public void write(Path directory) throws IOException {
        List<Map<String, Object>> nodes = new ArrayList<>();
        for (Member member : members) {
            Map<String, Object> node = new LinkedHashMap<>();
            node.put("id", member.nodeId());
            node.put("pid", member.processId());
            node.put("started-ms", member.startedMs());
            node.put("endpoint", member.endpoint());
            nodes.add(node);
        }
        String text = new Dump(DumpSettings.builder().build()).dumpToString(Map.of("nodes", nodes));
        PrivateFiles.replace(directory.resolve(FILE_NAME), text);
    }

    /**
     * Reads the record from a cluster directory.
     *
     * @return the record, or empty if the file does not exist
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the file is malformed
     */
    public static Optional<ClusterRecord> read(Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        Object tree;
        try {
            tree = new Load(LoadSettings.builder().build()).loadFromString(Files.readString(file));
        } catch (YamlEngineException malformed) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, file + " is not valid YAML: " + malformed.getMessage(), malformed);
        }
        List<Member> members = new ArrayList<>();
        if (tree instanceof Map<?, ?> map && map.get("nodes") instanceof List<?> nodes) {
            for (Object node : nodes) {
                if (node instanceof Map<?, ?> values
                        && values.get("id") instanceof Integer id
                        && values.get("pid") instanceof Number pid
                        && values.get("started-ms") instanceof Number startedMs
                        && values.get("endpoint") instanceof String endpoint) {
                    members.add(new Member(id, pid.longValue(), startedMs.longValue(), endpoint));
                }
            }
        }
        if (members.isEmpty()) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION, file + " lists no nodes; delete the file and try again");
        }
        return Optional.of(new ClusterRecord(members));
    }

    /** Returns the node endpoints. */
    public List<String> endpoints() {
        return members.stream().map(Member::endpoint).toList();
    }

    /** Returns the members whose processes are alive. */
    public List<Member> running() {
        return members.stream().filter(member -> member.process().isPresent()).toList();
    }

    /**
     * Sends SIGTERM to all nodes, then SIGKILL to any that are still alive after the timeout.
     *
     * @return the number of nodes that required SIGKILL
     */
    public int stop(Duration timeout) {
        List<ProcessHandle> processes =
                members.stream().flatMap(member -> member.process().stream()).toList();
        processes.forEach(ProcessHandle::destroy);
        CompletableFuture<Void> allExited = CompletableFuture.allOf(
                processes.stream().map(ProcessHandle::onExit).toArray(CompletableFuture[]::new));
        int killed = 0;
        try {
            allExited.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException ex) {
            for (ProcessHandle process : processes) {
                killed += process.isAlive() && process.destroyForcibly() ? 1 : 0;
            }
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
        return killed;
    }
}
