package io.grape.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.cli.demo.ClusterMonitor;
import io.grape.cli.demo.Repository;
import io.grape.cli.demo.cluster.ClusterSpec;
import io.grape.cli.demo.cluster.LocalCluster;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.codecs.FeatureVersion;
import io.grape.model.Point;
import io.grape.model.query.Hit;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import io.grape.platform.testing.Wait;
import io.grape.shards.health.ClusterHealth;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades three node processes from a build of release 0.2.0, while a client of each release writes and reads. */
@Tag("slow")
class ReleaseUpgradeScenario {
    private static final String OLD_COMMIT = "2e5db6f4e4ea2f9e582251e182431dab96ff0898";
    private static final int OLD_FEATURE_VERSION = 2;
    private static final String WORKLOAD = "src/test/java/io/grape/cli/UpgradeWorkload.java";
    private static final List<Point> ARCHIVE = UpgradeWorkload.pointsAfter(5000);

    /** Both workloads write to every group in each step, so each phase includes a checkpoint. */
    private static final int STEPS_PER_PHASE = 500;

    private static final String SETTINGS = """
            checkpoint: { entries: 1000 }
            journal: { segment-mib: 16 }
            raft: { election-timeout-ms: 2000 }
            """;

    private final List<Workload> workloads = new ArrayList<>();
    private LocalCluster cluster;
    private GrapeClient client;

    @TempDir
    private Path directory;

    @AfterEach
    void stopProcesses() {
        workloads.forEach(workload -> workload.process().destroyForcibly());
        if (client != null) {
            client.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void rollingUpgradeKeepsEveryWriteAndRestoresAnOldBackup() throws Exception {
        Release old = buildOldRelease();
        var current = new Release(Repository.root(), System.getProperty("java.class.path"), FeatureVersion.LATEST);
        startCluster(old);
        UpgradeWorkload.create(client, "archive").upsert(ARCHIVE);
        startWorkload("old-client", old);
        startWorkload("new-client", current);
        awaitProgress(old);
        Path backups = directory.resolve("backups");
        String endpoint = cluster.endpoint(1);
        Shell.run(old.grape() + " backup create '" + backups + "' -e " + endpoint);

        restart(1, current);
        awaitProgress(old);
        restart(1, old);
        awaitProgress(old);
        for (int nodeId = 1; nodeId <= 3; nodeId++) {
            restart(nodeId, current);
            awaitProgress(nodeId == 3 ? current : old);
        }
        for (Workload workload : workloads) {
            workload.finish();
        }

        RecoveryFixture.run("backup", "verify", backups);
        RecoveryFixture.run("backup", "restore", backups, "--collection", "archive", "--as", "copy", "-e", endpoint);
        new ClusterMonitor(cluster, client).awaitConvergence(Wait.TIMEOUT);
        for (Workload workload : workloads) {
            assertEveryReplicaHolds(workload.collection(), UpgradeWorkload.pointsAfter(workload.steps()));
        }
        assertEveryReplicaHolds("archive", ARCHIVE);
        assertEveryReplicaHolds("copy", ARCHIVE);
        assertThat(client.collection("copy").schema().indexes())
                .isEqualTo(client.collection("archive").schema().indexes());
    }

    private Release buildOldRelease() throws IOException {
        Path home = Files.createDirectory(directory.resolve("old-release"));
        // The old mvnw needs an installed Maven, so the current one runs the build.
        Shell.run("""
                set -e
                cd '%1$s'
                git -C '%2$s' archive %3$s > source.tar || { echo 'This test needs the full Git history.'; exit 1; }
                tar -xf source.tar
                '%2$s/mvnw' -q -B -Dlauncher -DskipTests -Dmaven.test.skip=true -pl node/cli -am package
                """.formatted(home, Repository.root(), OLD_COMMIT));
        Path jars = home.resolve("node/cli/target/launcher");
        return new Release(home, jars + "/*:" + jars + "/lib/*", OLD_FEATURE_VERSION);
    }

    private void startCluster(Release release) throws IOException {
        // The arguments are "serve --config FILE". A script beside that file selects the node's release.
        List<String> program = List.of("sh", "-c", ". \"$(dirname \"$3\")/launch\"", "grape");
        cluster = LocalCluster.create(new ClusterSpec(3, directory, program, "force"), false);
        cluster.configure(SETTINGS);
        for (int nodeId : cluster.nodeIds()) {
            start(nodeId, release);
        }
        client = ClusterMonitor.connect(cluster, Wait.TIMEOUT, Shell.TIMEOUT);
        awaitProgress(release);
    }

    private void start(int nodeId, Release release) throws IOException {
        Files.writeString(cluster.log(nodeId).resolveSibling("launch"), release.grape() + " \"$@\"\n");
        cluster.start(nodeId);
    }

    private void restart(int nodeId, Release release) throws IOException {
        assertThat(cluster.stop(nodeId, Wait.TIMEOUT)).as("exit code").isNotNegative();
        start(nodeId, release);
        var monitor = new ClusterMonitor(cluster, client);
        await(
                "node " + nodeId + " to run " + release.home(),
                () -> monitor.status(nodeId)
                        .filter(status -> status.supportedFeatureVersion() == release.featureVersion())
                        .isPresent());
    }

    private void startWorkload(String collection, Release release) throws IOException {
        Path log = directory.resolve(collection + ".log");
        String command = release.java(WORKLOAD) + " " + collection + " " + String.join(" ", cluster.endpoints());
        Process process = new ProcessBuilder("sh", "-c", command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        workloads.add(new Workload(collection, process, log));
    }

    /** Waits until the features of a release are active, the workloads have advanced and the cluster is healthy. */
    private void awaitProgress(Release active) throws IOException {
        await(
                "feature version " + active.featureVersion(),
                () -> client.admin().status().groups().stream()
                        .allMatch(group -> group.featureVersion() == active.featureVersion()));
        List<Callable<Boolean>> targets = new ArrayList<>();
        for (Workload workload : workloads) {
            int target = workload.steps() + STEPS_PER_PHASE;
            targets.add(() -> workload.steps() >= target);
        }
        targets.forEach(isReached -> await("more writes", isReached));
        await("green", () -> client.admin().status().health() == ClusterHealth.GREEN);
    }

    private void await(String description, Callable<Boolean> condition) {
        Wait.until(description, () -> {
            cluster.requireRunning();
            for (Workload workload : workloads) {
                assertThat(workload.process().isAlive()).as(workload::logTail).isTrue();
            }
            return condition.call();
        });
    }

    private void assertEveryReplicaHolds(String collection, List<Point> expected) {
        ScrollRequest all = ScrollRequest.all().limit(1000).withVectors(VectorSelector.ALL);
        for (int nodeId : cluster.nodeIds()) {
            CollectionClient replica = client.on(collection).onNode(nodeId);
            List<Point> actual = new ArrayList<>();
            for (Hit hit : replica.scrollAll(all)) {
                actual.add(new Point(hit.id(), hit.vectors(), hit.payload()));
            }
            assertThat(actual).as("%s on node %d", collection, nodeId).containsExactlyElementsOf(expected);
        }
    }

    private record Release(Path home, String classPath, int featureVersion) {
        /** Returns the shell command that runs a main class or a source file with this release's jars and flags. */
        String java(String main) {
            String options = "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ActiveProcessorCount=2";
            return "exec '%s/bin/java' '@%s/bin/jvm-flags' %s -cp '%s' %s"
                    .formatted(System.getProperty("java.home"), home, options, classPath, main);
        }

        String grape() {
            return java(GrapeCli.class.getName());
        }
    }

    private record Workload(String collection, Process process, Path log) {
        int steps() throws IOException {
            return Collections.frequency(Files.readAllLines(log), UpgradeWorkload.ACKNOWLEDGED);
        }

        String logTail() {
            return Shell.run("tail -v -n 40 '" + log + "'");
        }

        void finish() throws IOException, InterruptedException {
            try (OutputStream input = process.getOutputStream()) {
                input.write('\n');
            }
            assertThat(process.waitFor(Wait.TIMEOUT)).as(this::logTail).isTrue();
            assertThat(process.exitValue()).as(this::logTail).isZero();
        }
    }
}
