package io.grape.cli;

import io.grape.cluster.recovery.ClusterRecovery.Origin;
import io.grape.codecs.Role;
import io.grape.common.PrivateFiles;
import io.grape.common.security.Principal;
import io.grape.node.DataDirectory;
import io.grape.node.config.ConfigPrinter;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeConfigFile;
import io.grape.server.security.ApiKey;
import io.grape.server.security.KeyFile;
import io.grape.server.security.SigningSecret;
import io.grape.transport.tls.DevelopmentCa;
import io.grape.transport.tls.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code grape cluster init}: writes the files that each machine of a new cluster needs. */
@Command(
        name = "init",
        description = {
            "Writes the files for a new cluster with TLS and API keys.",
            "DIR/HOST holds a node's configuration, certificate, key file and systemd unit. "
                    + "DIR itself holds the CA and an admin key, which no node needs."
        },
        footer = {
            "  grape cluster init cluster --hosts db1,db2,db3 --extra-names grape.example.org",
            "  grape cluster init trial --hosts 127.0.0.1,127.0.0.2,127.0.0.3"
        })
final class ClusterInitCommand extends BaseCommand implements Callable<Integer> {
    /** The last label is not a number, which excludes mistyped IP addresses. */
    private static final Pattern HOST_NAME = Pattern.compile(
            "(?=.{1,253}$)([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\\.)*(?!\\d+$)[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

    /** Characters that need no quoting in a unit file or a shell. */
    private static final Pattern DATA_PATH = Pattern.compile("[\\w./+@][\\w./+@-]*");

    /** The unit has systemd create this directory. */
    private static final Path STATE_DIRECTORY = Path.of("/var/lib/grape");

    private static final Path CONFIG_DIRECTORY = Path.of("/etc/grape");
    private static final int FIRST_UNPRIVILEGED_PORT = 1024;

    @Parameters(paramLabel = "DIR", description = "Directory to write; must be new or empty")
    private Path directory = Path.of("");

    @Option(
            names = "--hosts",
            required = true,
            split = ",",
            paramLabel = "HOST",
            description = "Comma-separated DNS names or IP addresses, one per node")
    private List<String> hostArguments = List.of();

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Data directory, absolute or relative to a node's directory. Default: /var/lib/grape, "
                    + "or data if the nodes share a machine")
    private @Nullable String dataArgument;

    @Option(
            names = "--existing",
            paramLabel = "DIR",
            description = "Data directory of a single node on this machine, for which to write the files instead")
    private @Nullable Path existing;

    @Option(names = "--port", paramLabel = "PORT", description = "UDP port. Default: ${DEFAULT-VALUE}")
    private int port = NodeConfig.DEFAULT_PORT;

    @Option(names = "--http-port", paramLabel = "PORT", description = "TCP port for REST. Default: ${DEFAULT-VALUE}")
    private int httpPort = 6333;

    @Option(names = "--grpc-port", paramLabel = "PORT", description = "TCP port for gRPC. Default: ${DEFAULT-VALUE}")
    private int grpcPort = 6334;

    @Option(
            names = "--extra-names",
            split = ",",
            paramLabel = "NAME",
            description = "Further DNS names or IP addresses for every node's certificate, such as a load balancer's")
    private List<String> extraNames = List.of();

    @Option(
            names = "--jwt",
            description = "Also accept JSON Web Tokens, signed with a new secret that is written to DIR/jwt.secret")
    private boolean acceptsTokens;

    /** A DNS name in lower case, or an IP address in canonical form. */
    private record Host(String name, boolean isAddress) {
        static Host parse(String argument) {
            String name = argument.strip().toLowerCase(Locale.ROOT);
            if (HOST_NAME.matcher(name).matches()) {
                return new Host(name, false);
            }
            try {
                InetAddress address = InetAddress.ofLiteral(name);
                // Java also accepts abbreviations, such as 10.1 for 10.0.0.1.
                boolean isComplete = name.contains(":") || name.equals(address.getHostAddress());
                if (isComplete && !address.isAnyLocalAddress() && !address.isMulticastAddress()) {
                    return new Host(address.getHostAddress(), true);
                }
            } catch (IllegalArgumentException _) {
                // Reported below.
            }
            throw new ArgumentException("--hosts: '" + argument
                    + "' is not the DNS name or IP address of a machine; set ports with --port and --http-port");
        }

        String withPort(int port) {
            return (name.contains(":") ? "[" + name + "]" : name) + ":" + port;
        }

        boolean isLoopback() {
            try {
                return Stream.of(InetAddress.getAllByName(name)).allMatch(InetAddress::isLoopbackAddress);
            } catch (UnknownHostException _) {
                return false;
            }
        }
    }

    @Override
    public Integer call() throws IOException {
        List<Host> hosts = hostArguments.stream().map(Host::parse).toList();
        validate(hosts);
        boolean sharesMachine = hosts.size() > 1 && hosts.stream().allMatch(Host::isLoopback);
        OptionRules.of(spec)
                .excludes("--existing", "--data")
                .noEffectIf(hosts.size() > 1, "with several hosts", "--existing");
        Origin origin = existing == null ? null : origin(existing);
        Path data = existing == null
                ? dataDirectory(sharesMachine)
                : existing.toAbsolutePath().normalize();
        PrivateFiles.restrict(PrivateFiles.createDirectories(directory), err()::println);
        try {
            write(hosts, data, sharesMachine, origin);
        } catch (IOException | RuntimeException ex) {
            try (Stream<Path> written = Files.list(directory)) {
                written.forEach(file -> IoUtil.delete(file.toFile(), true));
            }
            throw ex;
        }
        if (origin == null) {
            printInstructions(hosts, data, sharesMachine);
        } else {
            out().println("Stop the node, and from now on start it with:");
            out().println("  grape serve --config "
                    + directory.resolve(hosts.getFirst().name(), "grape.yaml"));
            out().println("REST is then at https://" + hosts.getFirst().withPort(httpPort) + ". Clients need "
                    + directory.resolve("ca.pem") + " and the key in " + directory.resolve("admin.key") + ".");
        }
        return ExitCode.OK;
    }

    private static Origin origin(Path data) {
        return DataDirectory.origin(data)
                .orElseThrow(() -> new ArgumentException(
                        "--existing: no node has run in " + data + "; give its data directory, such as grape-data"));
    }

    private void printInstructions(List<Host> hosts, Path data, boolean sharesMachine) {
        String instructions = String.format(
                Locale.ROOT,
                """
                Wrote a directory per node in %1$s. Keep ca.key and admin.key off the nodes.
                Install Grape in /opt/grape on each host, copy %1$s/HOST to its /etc/grape, and run there as root:
                  useradd --system --user-group grape
                  install -m 644 /etc/grape/grape.service /etc/systemd/system
                  chown -R grape: /etc/grape
                %4$s  systemctl enable --now grape
                When all nodes have started, REST is at https://%2$s. Check the cluster:
                  grape status -e %3$s --tls-ca %1$s/ca.pem --api-key-file %1$s/admin.key
                """,
                directory,
                hosts.getFirst().withPort(httpPort),
                hosts.getFirst().withPort(port),
                data.equals(STATE_DIRECTORY) ? "" : "  install -d -o grape -m 700 " + installed(data) + "\n");
        instructions.lines().forEach(out()::println);
        if (sharesMachine) {
            out().println("To run the nodes on this machine without systemd, start each in a terminal of its own:");
            hosts.forEach(
                    host -> out().println("  grape serve --config " + directory.resolve(host.name(), "grape.yaml")));
        }
    }

    private Path dataDirectory(boolean sharesMachine) {
        if (dataArgument == null) {
            return sharesMachine ? Path.of("data") : STATE_DIRECTORY;
        }
        if (!DATA_PATH.matcher(dataArgument).matches()) {
            throw new ArgumentException(
                    "--data: '" + dataArgument + "' must be a path of letters, digits and the characters _./+@-");
        }
        Path data = Path.of(dataArgument).normalize();
        if (sharesMachine && (data.isAbsolute() || data.startsWith(".."))) {
            throw new ArgumentException(
                    "--data: the nodes share a machine, so all would use " + data + "; give a name such as data");
        }
        if (CONFIG_DIRECTORY.startsWith(installed(data))) {
            throw new ArgumentException(
                    "--data: '" + dataArgument + "' contains the node's configuration; give a directory of its own");
        }
        return data;
    }

    /** Returns where a path of the configuration leads once the files have been copied to their host. */
    private static Path installed(Path path) {
        return CONFIG_DIRECTORY.resolve(path).normalize();
    }

    private String unit(Path data) {
        boolean isPrivileged = Math.min(port, Math.min(httpPort, grpcPort)) < FIRST_UNPRIVILEGED_PORT;
        String capability = isPrivileged ? "CAP_NET_BIND_SERVICE" : "";
        return """
                [Unit]
                Description=Grape vector database
                Wants=network-online.target
                After=network-online.target
                RequiresMountsFor=%1$s

                [Service]
                User=grape
                ExecStart=/opt/grape/bin/grape serve --config /etc/grape/grape.yaml
                StateDirectory=grape
                StateDirectoryMode=0700
                CacheDirectory=grape
                # Receives the JVM's crash reports.
                WorkingDirectory=/var/cache/grape
                Environment=GRAPE_AOT_CACHE=/var/cache/grape
                # A node exits after a fatal error, and some repairs need a restart.
                Restart=on-failure
                RestartSec=5
                # The JVM's exit status after SIGTERM.
                SuccessExitStatus=143
                LimitNOFILE=524288
                UMask=0077
                NoNewPrivileges=true
                # For any other place that the node writes to, such as a log file, add ReadWritePaths.
                ProtectSystem=strict
                ReadWritePaths=%1$s
                PrivateTmp=true
                # Do not add MemoryDenyWriteExecute (the JIT compiler), ProcSubset (/proc/sys), RemoveIPC (/dev/shm) or a noexec /tmp.
                PrivateDevices=true
                ProtectHome=read-only
                ProtectProc=invisible
                ProtectClock=true
                ProtectControlGroups=true
                ProtectHostname=true
                ProtectKernelLogs=true
                ProtectKernelModules=true
                ProtectKernelTunables=true
                LockPersonality=true
                RestrictNamespaces=true
                RestrictRealtime=true
                RestrictSUIDSGID=true
                RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX AF_NETLINK
                SystemCallArchitectures=native
                SystemCallFilter=@system-service mincore
                SystemCallErrorNumber=EPERM
                CapabilityBoundingSet=%2$s
                %3$s
                [Install]
                WantedBy=multi-user.target
                """.formatted(
                        installed(data), capability, isPrivileged ? "AmbientCapabilities=" + capability + "\n" : "");
    }

    private void validate(List<Host> hosts) throws IOException {
        if (hosts.isEmpty() || Set.copyOf(hosts).size() < hosts.size()) {
            throw new ArgumentException("--hosts must name each machine once, but is " + hostArguments);
        }
        // Other names may resolve differently on the nodes than here.
        long networks = hosts.stream()
                .filter(host ->
                        host.isAddress() || !host.isLoopback() || host.name().equals("localhost"))
                .map(Host::isLoopback)
                .distinct()
                .count();
        long families = hosts.stream()
                .filter(Host::isAddress)
                .map(host -> host.name().contains(":"))
                .distinct()
                .count();
        if (networks > 1 || families > 1) {
            throw new ArgumentException("--hosts " + hostArguments
                    + " cannot all reach each other; do not mix loopback with other addresses, or IPv4 with IPv6");
        }
        List<Integer> ports = List.of(port, httpPort, grpcPort);
        if (httpPort == grpcPort || ports.stream().anyMatch(each -> each < 1 || each > 65_535)) {
            throw new ArgumentException(
                    "--port, --http-port and --grpc-port must be 1 to 65535, and the last two must differ, but are "
                            + ports);
        }
        if (Files.isRegularFile(directory)) {
            throw new ArgumentException(directory.toAbsolutePath() + " is a file; choose a new directory");
        }
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.list(directory)) {
                if (files.findAny().isPresent()) {
                    throw new ArgumentException(directory.toAbsolutePath()
                            + " is not empty; choose a new directory, or renew a certificate with 'grape certs'");
                }
            }
        }
    }

    private void write(List<Host> hosts, Path data, boolean sharesMachine, @Nullable Origin origin) throws IOException {
        ApiKey.Generated admin = ApiKey.generate("admin", Role.ADMIN, Principal.UNSCOPED, new SecureRandom());
        PrivateFiles.replace(directory.resolve("admin.key"), admin.token() + "\n");
        SigningSecret secret = acceptsTokens ? SigningSecret.generate(new SecureRandom()) : null;
        if (secret != null) {
            // Without a line break, which an application would take for a part of the secret.
            PrivateFiles.replace(directory.resolve("jwt.secret"), secret.reveal());
        }
        KeyFile.write(directory.resolve("keys.yaml"), List.of(admin.key()), secret);
        for (int nodeId = 1; nodeId <= hosts.size(); nodeId++) {
            String host = hosts.get(nodeId - 1).name();
            List<String> names =
                    Stream.concat(Stream.of(host), extraNames.stream()).toList();
            TlsFiles tls = DevelopmentCa.issue(directory, "node-" + nodeId, names);
            Path node = PrivateFiles.createDirectories(directory.resolve(host));
            Files.copy(tls.ca(), node.resolve("ca.pem"));
            Files.move(Objects.requireNonNull(tls.certificate()), node.resolve("node.pem"));
            Files.move(Objects.requireNonNull(tls.key()), node.resolve("node.key"));
            KeyFile.write(node.resolve("keys.yaml"), List.of(admin.key()), secret);
            if (origin == null) {
                Files.writeString(node.resolve("grape.service"), unit(data));
            }
            Path file = Files.writeString(
                    node.resolve("grape.yaml"), configuration(hosts, nodeId, data, sharesMachine, origin));
            // Reports now what the node would reject.
            NodeConfigFile.load(file, Map.of());
        }
    }

    private String configuration(
            List<Host> hosts, int position, Path data, boolean sharesMachine, @Nullable Origin origin) {
        int firstId = origin == null ? 1 : origin.nodeId();
        String members = IntStream.range(0, hosts.size())
                .mapToObj(i -> "    - {id: %s, endpoint: \"%s\"}"
                        .formatted(firstId + i, hosts.get(i).withPort(port)))
                .collect(Collectors.joining("\n"));
        Host host = hosts.get(position - 1);
        // A machine may resolve its own name to loopback, as Debian does, or to the address of a NAT gateway.
        boolean bindsAll = !host.isAddress() && !host.name().equals("localhost") && !sharesMachine;
        return """
                # Relative paths start at the directory of this file.
                node:
                  id: %s
                cluster:
                  initial-groups: %s
                  members:
                %s
                data:
                  directory: %s
                %shttp:
                  host: "%s"
                  port: %s
                  grpc-port: %s
                tls:
                  certificate: node.pem
                  key: node.key
                  ca: ca.pem
                security:
                  keys-file: keys.yaml
                """.formatted(
                        firstId + position - 1,
                        origin == null ? "1" : origin.initialGroups() + "\n  shards: " + origin.shards(),
                        members,
                        ConfigPrinter.formatValue(data.toString()),
                        bindsAll ? "aeron:\n  bind: \"0.0.0.0:" + port + "\"\n" : "",
                        bindsAll ? "0.0.0.0" : host.name(),
                        httpPort,
                        grpcPort);
    }
}
