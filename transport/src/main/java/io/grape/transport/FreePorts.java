package io.grape.transport;

import io.grape.codecs.FaultException;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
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
 * Finds ports on loopback that nobody uses: for UDP, the node's streams, and for TCP, its HTTP server. They lie below
 * those that systems give to sockets that ask for any port (from 32768 on Linux, from 49152 by RFC 6335, section 6), so
 * that no client that connects in the meantime is given one of them. It also tells a node whether its own is free.
 */
public final class FreePorts {
    private static final int FIRST = 10_000;
    private static final int END = 32_768;

    private FreePorts() {}

    /**
     * Returns different ports that were free a moment ago. For a minute no other call finds them, in whatever process; another
     * program may still take one before it is used, and then the node says PORT_IN_USE.
     *
     * @param count how many
     * @throws IOException if too few are free
     */
    public static List<Integer> find(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        int start = ThreadLocalRandom.current().nextInt(END - FIRST);
        for (int i = 0; i < END - FIRST && ports.size() < count; i++) {
            int port = FIRST + (start + i) % (END - FIRST);
            if (reserve(port)) {
                ports.add(port);
            }
        }
        if (ports.size() < count) {
            throw new IOException("of the ports from " + FIRST + " to " + (END - 1) + " only " + ports.size()
                    + " are free for UDP and TCP, and " + count + " are needed");
        }
        return ports;
    }

    /** Says who is in the way before a driver is started, rather than by a driver's stack trace. */
    static void require(String endpoint) {
        InetSocketAddress address = Channels.resolve(endpoint);
        try (DatagramSocket socket = new DatagramSocket(null)) {
            socket.setReuseAddress(false);
            socket.bind(address);
        } catch (BindException taken) {
            throw inUse(endpoint, taken);
        } catch (IOException failed) {
            throw new FaultException(
                    FaultException.Severity.FAIL_NODE,
                    ErrorCode.IO_FAILURE,
                    "Cannot open a UDP socket at " + endpoint + ": " + failed.getMessage(),
                    failed);
        }
    }

    static GrapeException inUse(String endpoint, Throwable cause) {
        return new GrapeException(
                ErrorCode.PORT_IN_USE,
                "UDP " + endpoint + " cannot be listened on (" + cause.getMessage()
                        + "). Stop the process that holds it (ss -lunp shows which), or choose an address of this "
                        + "machine and a free port.",
                cause);
    }

    /**
     * Leaves a free port in TCP's state TIME-WAIT (RFC 9293, section 3.6.1). Servers, which set {@code SO_REUSEADDR}, can listen on it; this method, which does
     * not, finds it taken.
     */
    private static boolean reserve(int port) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        try (DatagramSocket udp = new DatagramSocket(null);
                ServerSocket server = new ServerSocket();
                Socket client = new Socket()) {
            udp.bind(address);
            server.setReuseAddress(false);
            server.bind(address);
            // Linux wants the option of what waits, too.
            server.setReuseAddress(true);
            client.connect(address);
            // The side that closes first is the one that waits.
            server.accept().close();
            return true;
        } catch (BindException taken) {
            return false;
        }
    }
}
