package io.grape.benchmarks.replication.bare;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A member of the bare log, for one connection. Whatever has come by the time it reads is one batch. Its file is filled with zeros beforehand and written
 * round and round, as the segments of a journal are. One thread.
 */
public final class BareMember {
    private static final int FILE_BYTES = 64 << 20;
    private static final int BATCH_BYTES = 1 << 19;

    private final Path path;
    private final Force force;
    private final State state;
    private final Runnable onListening;
    private final ByteBuffer batch = ByteBuffer.allocateDirect(BATCH_BYTES);
    private final ByteBuffer word = ByteBuffer.allocateDirect(Long.BYTES);
    private long position;

    /** What makes a batch durable. */
    @FunctionalInterface
    public interface Force {
        /** Returns when what was written is as safe as the policy asks. */
        void of(FileChannel file) throws IOException;
    }

    /** What is made of the entries. */
    @FunctionalInterface
    public interface State {
        /** Nothing, as with the peers. */
        State NONE = _ -> {};

        /** Takes the next bytes of the log, from the first of a buffer to its limit. */
        void apply(ByteBuffer batch) throws IOException;
    }

    /**
     * @param path        of its file, which must not exist
     * @param force       of each batch, before it is acknowledged
     * @param state       is given each batch: the leader's before it answers, a follower's after
     * @param onListening told when it can be connected to
     */
    public BareMember(Path path, Force force, State state, Runnable onListening) {
        this.path = path;
        this.force = force;
        this.state = state;
        this.onListening = onListening;
    }

    /**
     * Serves a client until it leaves. The followers must be listening by the time it comes.
     *
     * @throws IOException if the file or a socket fails
     */
    public void lead(int port, int firstFollowerPort, int secondFollowerPort) throws IOException {
        try (FileChannel file = create();
                DatagramChannel answers = DatagramChannel.open().bind(Wire.at(port));
                SocketChannel client = accept(file, port);
                SocketChannel first = Wire.connect(firstFollowerPort);
                SocketChannel second = Wire.connect(secondFollowerPort)) {
            while (take(client)) {
                Wire.write(first, batch);
                Wire.write(second, batch);
                append(file);
                state.apply(batch);
                // Passes over what the slower one has said of earlier batches.
                do {
                    answers.receive(word.clear());
                } while (word.getLong(0) < position);
                Wire.write(client, word);
            }
        }
    }

    /**
     * Follows a leader until it leaves.
     *
     * @throws IOException if the file or a socket fails
     */
    public void follow(int port, int leaderPort) throws IOException {
        InetSocketAddress leaderAddress = Wire.at(leaderPort);
        try (FileChannel file = create();
                DatagramChannel answers = DatagramChannel.open().bind(Wire.at(0));
                SocketChannel leader = accept(file, port)) {
            while (take(leader)) {
                append(file);
                answers.send(word.clear().putLong(0, position), leaderAddress);
                state.apply(batch);
            }
        }
    }

    private FileChannel create() throws IOException {
        return FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }

    /** Listens only when the zeros are on the disk. */
    private SocketChannel accept(FileChannel file, int port) throws IOException {
        while (file.position() < FILE_BYTES) {
            Wire.write(file, batch);
        }
        file.force(true);
        try (ServerSocketChannel server = ServerSocketChannel.open().bind(Wire.at(port))) {
            onListening.run();
            return Wire.withoutDelay(server.accept());
        }
    }

    /** Waits for a batch, which ends with the file at the latest; returns false if the other side has left. */
    private boolean take(SocketChannel from) throws IOException {
        batch.clear().limit((int) Math.min(BATCH_BYTES, FILE_BYTES - position % FILE_BYTES));
        boolean isThere = from.read(batch) >= 0;
        batch.flip();
        return isThere;
    }

    private void append(FileChannel file) throws IOException {
        batch.rewind();
        while (batch.hasRemaining()) {
            position += file.write(batch, position % FILE_BYTES);
        }
        force.of(file);
    }
}
