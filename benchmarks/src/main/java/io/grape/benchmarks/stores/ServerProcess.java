package io.grape.benchmarks.stores;

import io.grape.cli.demo.cluster.ShutdownHook;
import io.grape.testbed.process.ChildJvm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A third-party server process whose output goes to a log file. It is stopped on close or at JVM shutdown. */
final class ServerProcess implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Process process;
    private final Path log;
    private final ShutdownHook hook;

    private ServerProcess(Process process, Path log) {
        this.process = process;
        this.log = log;
        this.hook = ShutdownHook.add("end-server", process::destroyForcibly);
    }

    /**
     * Starts a server and waits until it accepts connections.
     *
     * @param port loopback port that the server listens on
     * @throws IOException if the server exits or times out; the message includes its last output
     */
    static ServerProcess start(List<String> command, Path log, int port) throws IOException {
        ServerProcess server = new ServerProcess(launch(command, log), log);
        long startNs = System.nanoTime();
        while (!acceptsConnections(port)) {
            if (!server.process.isAlive() || System.nanoTime() - startNs > TIMEOUT.toNanos()) {
                server.close();
                throw server.failure(command);
            }
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
        return server;
    }

    /**
     * Runs a program to completion.
     *
     * @throws IOException if the program fails or times out; the message includes its last output
     */
    static void run(List<String> command, Path log) throws IOException {
        try (ServerProcess program = new ServerProcess(launch(command, log), log)) {
            if (!program.process.waitFor(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    || program.process.exitValue() != 0) {
                throw program.failure(command);
            }
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    private static Process launch(List<String> command, Path log) throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    private static boolean acceptsConnections(int port) {
        try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
        } catch (IOException ex) {
            return false;
        }
    }

    private IOException failure(List<String> command) throws IOException {
        List<String> lines = Files.readAllLines(log);
        return new IOException(command.getFirst() + " failed or timed out; last output:\n"
                + String.join("\n", lines.subList(Math.max(0, lines.size() - 20), lines.size())));
    }

    long pid() {
        return process.pid();
    }

    /** Stops the process gracefully, or kills it after a timeout. */
    @Override
    public void close() {
        ChildJvm.terminate(process, TIMEOUT);
        hook.close();
    }
}
