package io.grape.benchmarks.replication;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A lower bound on the cost of a replicated write: one of three processes that copy bytes over TCP, sync them and store
 * them as points. There are no elections, sessions, validation, log checksums, checkpoints or recovery.
 *
 * <p>The member has one thread. Each socket read is one batch. The log is a preallocated file
 * that is overwritten cyclically, like recycled journal segments. The member exits when its one connection closes.
 *
 * <p>Arguments: directory, whether to sync, member number from 0, then the ports of all members.
 */
final class BareLogMember {
    static final String READY_FILE = "ready";
    static final String LOG_FILE = "entries";

    private static final int LOG_BYTES = 64 << 20;
    private static final int BATCH_BYTES = 1 << 19;

    private final FileChannel log;
    private final boolean sync;
    private final BareLogStore store;
    private final DatagramChannel acknowledgements;
    private final ByteBuffer batch = ByteBuffer.allocateDirect(BATCH_BYTES);
    private final ByteBuffer acknowledgement = ByteBuffer.allocateDirect(Long.BYTES);
    private long position;

    private BareLogMember(FileChannel log, boolean sync, BareLogStore store, DatagramChannel acknowledgements) {
        this.log = log;
        this.sync = sync;
        this.store = store;
        this.acknowledgements = acknowledgements;
    }

    public static void main(String... arguments) throws IOException {
        Path home = Path.of(arguments[0]);
        int number = Integer.parseInt(arguments[2]);
        List<InetSocketAddress> addresses =
                Stream.of(arguments).skip(3).map(BareLogMember::loopback).toList();
        try (FileChannel log = FileChannel.open(home.resolve(LOG_FILE), CREATE_NEW, WRITE);
                BareLogStore store = new BareLogStore(home.resolve("points"));
                DatagramChannel acknowledgements = DatagramChannel.open().bind(addresses.get(number));
                ServerSocketChannel server = ServerSocketChannel.open().bind(addresses.get(number))) {
            BareLogMember member = new BareLogMember(log, Boolean.parseBoolean(arguments[1]), store, acknowledgements);
            member.preallocate();
            Files.createFile(home.resolve(READY_FILE));
            try (SocketChannel source = server.accept().setOption(StandardSocketOptions.TCP_NODELAY, true)) {
                if (number == 0) {
                    member.lead(source, addresses);
                } else {
                    member.follow(source, addresses.getFirst());
                }
            }
        }
    }

    private void preallocate() throws IOException {
        while (log.position() < LOG_BYTES) {
            writeAll(log, batch);
        }
        log.force(true);
    }

    private void lead(SocketChannel client, List<InetSocketAddress> addresses) throws IOException {
        try (SocketChannel first = connect(addresses.get(1));
                SocketChannel second = connect(addresses.get(2))) {
            while (readBatch(client)) {
                writeAll(first, batch);
                writeAll(second, batch);
                appendBatch();
                store.apply(batch);
                // Skip the slower follower's acknowledgements of earlier batches.
                do {
                    acknowledgements.receive(acknowledgement.clear());
                } while (acknowledgement.getLong(0) < position);
                writeAll(client, acknowledgement);
            }
        }
    }

    private void follow(SocketChannel leader, InetSocketAddress leaderAddress) throws IOException {
        while (readBatch(leader)) {
            appendBatch();
            acknowledgements.send(acknowledgement.clear().putLong(0, position), leaderAddress);
            store.apply(batch);
        }
    }

    private boolean readBatch(SocketChannel source) throws IOException {
        batch.clear().limit((int) Math.min(BATCH_BYTES, LOG_BYTES - position % LOG_BYTES));
        boolean isOpen = source.read(batch) >= 0;
        batch.flip();
        return isOpen;
    }

    private void appendBatch() throws IOException {
        batch.rewind();
        while (batch.hasRemaining()) {
            position += log.write(batch, position % LOG_BYTES);
        }
        if (sync) {
            log.force(false);
        }
    }

    static InetSocketAddress loopback(String port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(port));
    }

    static SocketChannel connect(InetSocketAddress address) throws IOException {
        return SocketChannel.open(address).setOption(StandardSocketOptions.TCP_NODELAY, true);
    }

    /** Writes a buffer from its start to its limit. */
    static void writeAll(WritableByteChannel channel, ByteBuffer bytes) throws IOException {
        bytes.rewind();
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }
}
