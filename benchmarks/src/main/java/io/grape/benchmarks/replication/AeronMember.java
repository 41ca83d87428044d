package io.grape.benchmarks.replication;

import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.logbuffer.Header;
import io.grape.transport.driver.IdleMode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.ShutdownSignalBarrier;

/**
 * Runs one Aeron Cluster member with a service that acknowledges each committed message with its correlation id. The
 * driver, archive, consensus module and service use one thread each, as in Aeron's samples for machines with few
 * cores.
 *
 * <p>Arguments: member id, comma-separated ports of all members, data directory, file sync level, idle strategy.
 */
final class AeronMember {
    static final int PORTS_PER_MEMBER = 5;
    private static final String HOST = "localhost";

    /** MTU of the control streams, whose 64 KiB terms are too small for large datagrams. */
    private static final int CONTROL_MTU_LENGTH = 1408;

    private AeronMember() {}

    public static void main(String[] arguments) {
        int member = Integer.parseInt(arguments[0]);
        List<Integer> ports =
                Stream.of(arguments[1].split(",")).map(Integer::valueOf).toList();
        Path directory = Path.of(arguments[2]);
        int syncLevel = Integer.parseInt(arguments[3]);
        IdleMode idle = IdleMode.of(arguments[4]);
        String driverDirectory = CommonContext.getAeronDirectoryName() + "-bench-" + ports.getFirst() + "-" + member;
        AeronArchive.Context archive = new AeronArchive.Context()
                .aeronDirectoryName(driverDirectory)
                .controlMtuLength(CONTROL_MTU_LENGTH)
                .controlRequestChannel("aeron:ipc?term-length=64k")
                .controlResponseChannel("aeron:ipc?term-length=64k");
        try (ShutdownSignalBarrier barrier = new ShutdownSignalBarrier();
                ClusteredMediaDriver driver = ClusteredMediaDriver.launch(
                        AeronTuning.driver(driverDirectory, idle),
                        archiveContext(driverDirectory, directory, port(ports, member, 4), syncLevel, idle),
                        consensusModuleContext(driverDirectory, directory, archive, syncLevel, idle)
                                .clusterMemberId(member)
                                .clusterMembers(members(ports)));
                ClusteredServiceContainer service =
                        ClusteredServiceContainer.launch(new ClusteredServiceContainer.Context()
                                .aeronDirectoryName(driverDirectory)
                                .archiveContext(archive.clone())
                                .clusterDir(directory.resolve("cluster").toFile())
                                .idleStrategySupplier(idle::newStrategy)
                                .clusteredService(new AckService()))) {
            System.out.println("started " + driver.consensusModule().context().clusterMemberId() + " "
                    + service.context().serviceId());
            barrier.await();
        }
    }

    private static Archive.Context archiveContext(
            String driverDirectory, Path directory, int port, int syncLevel, IdleMode idle) {
        return new Archive.Context()
                .aeronDirectoryName(driverDirectory)
                .archiveDir(directory.resolve("archive").toFile())
                .controlChannel("aeron:udp?endpoint=" + HOST + ":" + port)
                .controlMtuLength(CONTROL_MTU_LENGTH)
                .localControlChannel("aeron:ipc?term-length=64k")
                .replicationChannel("aeron:udp?endpoint=" + HOST + ":0")
                .recordingEventsEnabled(false)
                .threadingMode(ArchiveThreadingMode.SHARED)
                .idleStrategySupplier(idle::newStrategy)
                .fileSyncLevel(syncLevel)
                .catalogFileSyncLevel(syncLevel);
    }

    private static ConsensusModule.Context consensusModuleContext(
            String driverDirectory, Path directory, AeronArchive.Context archive, int syncLevel, IdleMode idle) {
        return new ConsensusModule.Context()
                .aeronDirectoryName(driverDirectory)
                .clusterDir(directory.resolve("cluster").toFile())
                .archiveContext(archive.clone())
                .ingressChannel("aeron:udp?term-length=4m")
                .egressChannel("aeron:udp?term-length=4m")
                .consensusChannel("aeron:udp?term-length=64k|mtu=" + CONTROL_MTU_LENGTH)
                .logChannel("aeron:udp?term-length=16m")
                .replicationChannel("aeron:udp?endpoint=" + HOST + ":0")
                .idleStrategySupplier(idle::newStrategy)
                .fileSyncLevel(syncLevel);
    }

    static int port(List<Integer> ports, int member, int portIndex) {
        return ports.get(member * PORTS_PER_MEMBER + portIndex);
    }

    private static String members(List<Integer> ports) {
        List<String> members = new ArrayList<>();
        for (int member = 0; member < ReplicationBenchmark.MEMBERS; member++) {
            StringBuilder text = new StringBuilder().append(member);
            for (int portIndex = 0; portIndex < PORTS_PER_MEMBER; portIndex++) {
                text.append(',').append(HOST).append(':').append(port(ports, member, portIndex));
            }
            members.add(text.toString());
        }
        return String.join("|", members);
    }

    /** Returns the ingress endpoints of all members. */
    static String ingressEndpoints(List<Integer> ports) {
        List<String> endpoints = new ArrayList<>();
        for (int member = 0; member < ReplicationBenchmark.MEMBERS; member++) {
            endpoints.add(member + "=" + HOST + ":" + port(ports, member, 0));
        }
        return String.join(",", endpoints);
    }

    /**
     * Echoes only the first eight bytes of each committed message, because Grape's responses do not include the entry
     * either.
     */
    private static final class AckService implements ClusteredService {
        private IdleStrategy idle;

        @Override
        public void onStart(Cluster cluster, Image snapshot) {
            idle = cluster.idleStrategy();
        }

        @Override
        public void onSessionMessage(
                ClientSession session, long timestamp, DirectBuffer buffer, int offset, int length, Header header) {
            idle.reset();
            while (session != null && session.offer(buffer, offset, Long.BYTES) < 0 && !session.isClosing()) {
                idle.idle();
            }
        }

        @Override
        public void onSessionOpen(ClientSession session, long timestamp) {}

        @Override
        public void onSessionClose(ClientSession session, long timestamp, CloseReason reason) {}

        @Override
        public void onTimerEvent(long correlationId, long timestamp) {}

        @Override
        public void onTakeSnapshot(ExclusivePublication publication) {}

        @Override
        public void onRoleChange(Cluster.Role role) {}

        @Override
        public void onTerminate(Cluster cluster) {}
    }
}
