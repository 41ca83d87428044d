package io.grape.transport;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds loopback ports that are free for both UDP (Aeron) and TCP (HTTP), and checks that a configured endpoint can
 * be bound.
 *
 * <p>Ports are chosen below the ephemeral range (from 32768 on Linux, from 49152 in RFC 6335, section 6), so the
 * operating system cannot assign one to a client socket before the node binds it.
 */
public final class FreePorts {
    private static final int RANGE_START = 10_000;
    private static final int RANGE_END = 32_768;

    private FreePorts() {}

    /**
     * Returns distinct free ports. For about a minute, no other call in any process returns the same ports. An
     * unrelated program may still bind one first, in which case the node fails with {@code PORT_IN_USE}.
     *
     * @param count number of ports to find
     * @throws IOException if too few ports are free
     */
    public static List<Integer> find(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        int start = ThreadLocalRandom.current().nextInt(RANGE_END - RANGE_START);
        for (int i = 0; i < RANGE_END - RANGE_START && ports.size() < count; i++) {
            int port = RANGE_START + (start + i) % (RANGE_END - RANGE_START);
            if (reserve(port)) {
                ports.add(port);
            }
        }
        if (ports.size() < count) {
            throw new IOException("port range " + RANGE_START + "-" + (RANGE_END - 1) + " has only " + ports.size()
                    + " ports free for both UDP and TCP, but " + count + " are required");
        }
        return ports;
    }

    /** Checks that the endpoint can be bound, to report a conflict clearly before the media driver starts. */
    static void checkAvailable(String endpoint) {
        InetSocketAddress address = Channels.resolve(endpoint);
        try (DatagramSocket socket = new DatagramSocket(null)) {
            socket.setReuseAddress(false);
            socket.bind(address);
        } catch (BindException e) {
            throw portInUse(endpoint, e);
        } catch (IOException e) {
            throw FaultException.io("cannot open UDP socket on " + endpoint + ": " + e.getMessage(), e);
        }
    }

    static GrapeException portInUse(String endpoint, Throwable cause) {
        return new GrapeException(
                ErrorCode.PORT_IN_USE,
                "cannot bind UDP endpoint " + endpoint + " (" + cause.getMessage()
                        + "). Stop the process using it (see ss -lunp), "
                        + "or choose an address of this machine and a free port "
                        + "(for a node, with --port or cluster.members).",
                cause);
    }

    /**
     * Reserves a free port by leaving it in the TCP TIME-WAIT state (RFC 9293, section 3.6.1). Servers can still bind
     * it because they set {@code SO_REUSEADDR}; later calls to this method cannot.
     */
    private static boolean reserve(int port) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        try (DatagramSocket udp = new DatagramSocket(null);
                ServerSocket server = new ServerSocket();
                Socket client = new Socket()) {
            udp.bind(address);
            server.setReuseAddress(false);
            server.bind(address);
            // Linux also requires SO_REUSEADDR on the socket that is in TIME-WAIT.
            server.setReuseAddress(true);
            client.connect(address);
            // The side that closes first enters TIME-WAIT.
            server.accept().close();
            return true;
        } catch (BindException e) {
            return false;
        }
    }
}
