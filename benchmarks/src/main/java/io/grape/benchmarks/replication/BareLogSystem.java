package io.grape.benchmarks.replication;

import io.grape.cli.demo.cluster.Await;
import io.grape.testbed.process.ChildJvm;
import io.grape.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * A lower bound on the cost of a replicated write: three processes that copy bytes over TCP, sync them and store them
 * as points. There are no elections, sessions, validation, log checksums, checkpoints or recovery.
 */
final class BareLogSystem {
    static final String NAME = "bare-store";

    private BareLogSystem() {}

    /** Launches the members. The first one is the leader. */
    record BareLauncher(boolean sync) implements SystemUnderTest.Launcher {
        @Override
        public String name() {
            return "Bare storing log, " + (sync ? "force" : "none");
        }

        @Override
        public String kind() {
            return NAME;
        }

        @Override
        public SystemUnderTest start(Path directory) throws IOException {
            List<Integer> ports = FreePorts.find(ReplicationBenchmark.MEMBERS);
            MemberProcesses system = new MemberProcesses(ports.getFirst().toString());
            try {
                for (int member = 0; member < ports.size(); member++) {
                    Path home = directory.resolve("member-" + member);
                    List<String> arguments = Stream.concat(Stream.of(home, sync, member), ports.stream())
                            .map(Object::toString)
                            .toList();
                    system.members()
                            .add(ChildJvm.start(
                                    BareLogMember.class,
                                    ReplicationBenchmark.HEAP_OPTIONS,
                                    home.resolve("member.log"),
                                    arguments));
                    Await.until(
                            "the member in " + home,
                            Duration.ofMinutes(1),
                            () -> Files.exists(home.resolve(BareLogMember.READY_FILE)));
                }
            } catch (IOException | RuntimeException e) {
                system.close();
                throw e;
            }
            return system;
        }
    }
}
