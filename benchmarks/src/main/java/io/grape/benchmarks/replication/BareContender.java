package io.grape.benchmarks.replication;

import io.grape.benchmarks.process.ChildJvm;
import io.grape.benchmarks.replication.bare.BareClient;
import io.grape.benchmarks.replication.bare.BareMember;
import io.grape.benchmarks.replication.bare.BareStore;
import io.grape.cli.demo.cluster.Await;
import io.grape.transport.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Three member processes of the {@linkplain io.grape.benchmarks.replication.bare bare log}; the first leads. */
final class BareContender implements Contender {
    static final String NAME = "bare-log";

    /** Among the peers: a bare log whose members {@link BareStore store} each entry as a point. */
    static final String STORING = "bare-store";

    private static final String LISTENING = "listening";
    private static final Duration STARTING = Duration.ofMinutes(1);

    private final List<Integer> ports;
    private final List<ChildJvm> members = new ArrayList<>();

    private BareContender(List<Integer> ports) {
        this.ports = ports;
    }

    /** The bare log, with or without a force of each batch, and a store. */
    record Yardstick(boolean forces, boolean stores) implements Launch {
        @Override
        public String name() {
            return (stores ? "bare log with a store, " : "bare log, ") + (forces ? "force" : "none");
        }

        @Override
        public String kind() {
            return NAME;
        }

        @Override
        public Contender start(Path directory) throws IOException {
            BareContender contender = new BareContender(FreePorts.find(ReplicationBenchmark.MEMBERS));
            for (int port : contender.ports) {
                Path home = directory.resolve("member-" + contender.members.size());
                List<String> arguments = Stream.concat(Stream.of(home, forces, stores, port), contender.ports.stream())
                        .map(Object::toString)
                        .toList();
                contender.members.add(ChildJvm.start(
                        BareContender.class, ReplicationBenchmark.HEAP, home.resolve("member.log"), arguments));
            }
            Await.until(
                    "the members in " + directory + " to listen",
                    STARTING,
                    () -> contender.members.stream().allMatch(BareContender::isListening));
            return contender;
        }
    }

    private static boolean isListening(ChildJvm member) {
        try {
            return member.printed().contains(LISTENING);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** A member. Arguments: its directory, whether it forces, whether it stores, its port, then the ports of all three. */
    public static void main(String[] arguments) throws IOException {
        Path home = Path.of(arguments[0]);
        try (BareStore store = new BareStore(home.resolve("points"))) {
            BareMember member = new BareMember(
                    home.resolve("entries"),
                    Boolean.parseBoolean(arguments[1]) ? file -> file.force(false) : _ -> {},
                    Boolean.parseBoolean(arguments[2]) ? store : BareMember.State.NONE,
                    () -> System.out.println(LISTENING));
            int port = Integer.parseInt(arguments[3]);
            int leaderPort = Integer.parseInt(arguments[4]);
            if (port == leaderPort) {
                member.lead(port, Integer.parseInt(arguments[5]), Integer.parseInt(arguments[6]));
            } else {
                member.follow(port, leaderPort);
            }
        }
    }

    @Override
    public String address() {
        return ports.getFirst().toString();
    }

    @Override
    public List<Long> processIds() {
        return members.stream().map(ChildJvm::pid).toList();
    }

    @Override
    public void close() {
        members.forEach(ChildJvm::close);
    }

    /** Outcomes come on a thread of its own, as ours do; if that has failed, closing does. */
    static final class Client implements LogClient {
        private final BareClient client;
        private final CompletableFuture<Void> listening;
        private ByteBuffer entry = ByteBuffer.allocate(0);

        private Client(BareClient client, CompletableFuture<Void> listening) {
            this.client = client;
            this.listening = listening;
        }

        static Client connect(String address, Outcomes outcomes) throws IOException {
            BareClient client = BareClient.connect(Integer.parseInt(address));
            return new Client(
                    client,
                    CompletableFuture.runAsync(
                            () -> listen(client, outcomes),
                            Thread.ofPlatform().daemon().name("listener")::start));
        }

        private static void listen(BareClient client, Outcomes outcomes) {
            try {
                client.listen(outcomes::committed);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        @Override
        public void entryBytes(int bytes) {
            entry = ByteBuffer.allocateDirect(Math.max(BareStore.LEAST_BYTES, bytes & -Float.BYTES));
        }

        @Override
        public boolean offer(long correlation) {
            try {
                return client.offer(correlation, BareStore.entry(entry, (int) (correlation % GrapeLogClient.IDS)));
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        @Override
        public int poll() {
            return 0;
        }

        @Override
        public void close() {
            try (client) {
                client.finish();
                listening.join();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }
}
