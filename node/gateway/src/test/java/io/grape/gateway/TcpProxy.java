package io.grape.gateway;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;

/** A load balancer that passes each connection to the next port, and can break, freeze or throttle them. */
final class TcpProxy implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Set<Socket> frozen = ConcurrentHashMap.newKeySet();
    volatile long nanosPerByte;

    TcpProxy(List<Integer> ports) throws IOException {
        Thread.ofVirtual().start(() -> {
            for (int i = 0; !server.isClosed(); i++) {
                Socket client = null;
                try {
                    client = server.accept();
                    Socket node = new Socket(server.getInetAddress(), ports.get(i % ports.size()));
                    copy(client, node);
                    copy(node, client);
                } catch (IOException stopped) {
                    CloseHelper.quietClose(client);
                }
            }
        });
    }

    private void copy(Socket from, Socket to) throws IOException {
        from.setTcpNoDelay(true);
        sockets.add(from);
        Thread.ofVirtual().start(() -> {
            byte[] bytes = new byte[16 << 10];
            try (from;
                    to) {
                for (int length; (length = from.getInputStream().read(bytes)) >= 0; ) {
                    LockSupport.parkNanos(length * nanosPerByte);
                    to.getOutputStream().write(bytes, 0, frozen.contains(from) ? 0 : length);
                }
            } catch (IOException broken) {
                sockets.remove(from);
            }
        });
    }

    String url() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    /** Closes the current connections, whatever is in transit. */
    void cut() {
        sockets.forEach(CloseHelper::quietClose);
    }

    /** Discards the traffic of the current connections without closing them, as a NAT that has forgotten them does. */
    void freeze() {
        frozen.addAll(sockets);
    }

    @Override
    public void close() {
        CloseHelper.quietClose(server);
        cut();
    }
}
