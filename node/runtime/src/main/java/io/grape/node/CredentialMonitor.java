package io.grape.node;

import io.grape.common.PrivateFiles;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.SecuritySettings;
import io.grape.server.security.Authenticator;
import io.grape.shards.health.Problem;
import io.grape.shards.health.Problem.Kind;
import io.grape.store.group.HostedGroups;
import io.grape.transport.tls.TlsContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether the node's key file and certificates are in effect. A listener reads its certificate only for a
 * handshake, so a mistake would otherwise show much later. The agent reads files; the other methods are thread-safe.
 */
final class CredentialMonitor implements Agent {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final int nodeId;
    private final Authenticator keys;
    private final List<TlsContext> certificates;
    private final NanoClock clock;
    private volatile List<Problem> problems = List.of();
    private long lastRunNs;

    private CredentialMonitor(int nodeId, Authenticator keys, List<TlsContext> certificates, NanoClock clock) {
        this.nodeId = nodeId;
        this.keys = keys;
        this.certificates = certificates;
        this.clock = clock;
        this.lastRunNs = clock.nanoTime();
    }

    /** Warns of secrets that every user can read, and throws {@code INVALID_CONFIGURATION} if a certificate is unusable. */
    static CredentialMonitor open(NodeConfig config, Authenticator keys, NanoClock clock) {
        SecuritySettings security = config.operation().security();
        Stream.of(security.keysFile(), security.key(), security.httpKey())
                .flatMap(Stream::ofNullable)
                .forEach(file -> PrivateFiles.report(file, LoggerFactory.getLogger(CredentialMonitor.class)::warn));
        List<TlsContext> certificates = Stream.of(security.tlsFor(config.endpoint()), security.httpTls())
                .flatMap(Stream::ofNullable)
                .map(files -> TlsContext.load(files, clock))
                .toList();
        return new CredentialMonitor(config.nodeId(), keys, certificates, clock);
    }

    @Override
    public int doWork() {
        if (clock.nanoTime() - lastRunNs >= INTERVAL_NS) {
            lastRunNs = clock.nanoTime();
            List<Problem> found = new ArrayList<>();
            keys.reloadFailure().ifPresent(reason -> found.add(problem(Kind.KEYS_STALE, "API keys", reason)));
            for (TlsContext context : certificates) {
                context.reloadFailure()
                        .ifPresent(reason -> found.add(problem(Kind.CERTIFICATE_STALE, "certificate", reason)));
            }
            problems = found;
        }
        return 0;
    }

    private Problem problem(Kind kind, String subject, String reason) {
        String message = "node " + nodeId + " still uses its previous " + subject + ": " + reason;
        return Problem.of(kind, nodeId, HostedGroups.METADATA, false, message);
    }

    List<Problem> problems() {
        return problems;
    }

    /** Returns when the first certificate expires, in Unix seconds, or 0 if there is none. */
    long certificateExpiry() {
        return certificates.stream()
                .mapToLong(TlsContext::certificateExpiry)
                .min()
                .orElse(0);
    }

    @Override
    public String roleName() {
        return "credentials";
    }
}
