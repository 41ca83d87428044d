package io.grape.benchmarks.replication;

import io.grape.testbed.process.ChildJvm;
import io.grape.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** An Aeron Cluster of three member processes. */
final class AeronSystem {
    static final String NAME = "aeron-cluster";

    private AeronSystem() {}

    /** Launches Aeron Cluster at a file sync level: 0 writes to the page cache only, while 1 and 2 sync to disk. */
    record AeronLauncher(int syncLevel, String idle, int mtuLength) implements SystemUnderTest.Launcher {
        @Override
        public String name() {
            return "Aeron Cluster 1.51.0, file sync level " + syncLevel;
        }

        @Override
        public String kind() {
            return NAME;
        }

        @Override
        public SystemUnderTest start(Path directory) throws IOException {
            List<Integer> ports = FreePorts.find(ReplicationBenchmark.MEMBERS * AeronMember.PORTS_PER_MEMBER);
            MemberProcesses system = new MemberProcesses(AeronMember.ingressEndpoints(ports));
            for (int member = 0; member < ReplicationBenchmark.MEMBERS; member++) {
                Path home = directory.resolve("member-" + member);
                system.members()
                        .add(ChildJvm.start(
                                AeronMember.class,
                                AeronTuning.jvmOptions(mtuLength),
                                home.resolve("member.log"),
                                List.of(
                                        Integer.toString(member),
                                        ports.stream().map(String::valueOf).collect(Collectors.joining(",")),
                                        home.toString(),
                                        Integer.toString(syncLevel),
                                        idle)));
            }
            return system;
        }
    }
}
