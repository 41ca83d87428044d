package io.grape.cli;

import io.grape.cluster.MemberConfig;
import io.grape.common.PrivateFiles;
import io.grape.gateway.Gateway;
import io.grape.model.json.Trees;
import io.grape.node.DataDirectory;
import io.grape.node.EndpointGuard;
import io.grape.node.config.ConfigPrinter;
import io.grape.node.config.JoinedConfig;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeConfigFile;
import io.grape.node.config.QdrantVariables;
import io.grape.platform.file.IoErrors;
import io.grape.raft.core.BootstrapPolicy;
import io.grape.transport.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import tools.jackson.databind.node.ObjectNode;

/** {@code grape serve}: runs a node until SIGTERM, SIGINT or a failure. */
@Command(
        name = ServeCommand.NAME,
        description = {
            "Runs a Grape node.",
            "Without --config or --join, starts a single-node cluster on the loopback interface. "
                    + "Stop it with Ctrl-C or SIGTERM."
        },
        footer = {
            "  grape serve --data /var/lib/grape",
            "  grape serve --config node.yaml",
            "  grape serve --config secure.yaml --join 10.0.0.1:9410"
        })
final class ServeCommand extends BaseCommand implements Callable<Integer> {
    static final String NAME = "serve";

    private static final Set<String> WILDCARD_HOSTS = Set.of("0.0.0.0", "::", "[::]");

    @Option(names = "--config", paramLabel = "FILE", description = "YAML configuration file")
    private @Nullable Path configFile;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Data directory, when running without --config. Default: grape-data")
    private @Nullable Path dataDirectory;

    @Option(
            names = "--port",
            description = "UDP port. Default: " + NodeConfig.DEFAULT_PORT
                    + ", or the next free port with --join. 0 picks a free port for a single node")
    private @Nullable Integer port;

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            description = "Address at which nodes and clients reach the UDP port. Default: localhost, or with --join "
                    + "the local address that routes to the cluster. Beyond loopback, it needs API keys and TLS. "
                    + "The wildcard 0.0.0.0 applies only to HTTP and gRPC, like --http-host")
    private @Nullable String host;

    @Option(
            names = "--join",
            split = ",",
            paramLabel = "HOST:PORT",
            description = "Join the cluster that has a node at this address. Restart with the same command line")
    private List<String> seeds = List.of();

    @Option(
            names = "--api-key-file",
            paramLabel = "FILE",
            description = "API key with the join or admin role. Default: the environment variable GRAPE_API_KEY, "
                    + "or else GRAPE_SERVER_API_KEY")
    private @Nullable Path keyFile;

    @Option(
            names = "--moved-from",
            paramLabel = "HOST:PORT",
            description = "Move a stopped member from this endpoint to the one that is now configured")
    private @Nullable String movedFrom;

    @Option(names = "--zone", paramLabel = "NAME", description = "Failure domain; replicas are spread across zones")
    private @Nullable String zone;

    @Option(
            names = "--http-port",
            paramLabel = "PORT",
            description =
                    "TCP port for REST, the console and metrics. Default: 6333, or a free port with another --port")
    private @Nullable Integer httpPort;

    @Option(
            names = "--grpc-port",
            paramLabel = "PORT",
            description = "TCP port for gRPC. Default: 6334, or a free port with another --port")
    private @Nullable Integer grpcPort;

    @Option(
            names = "--http-host",
            paramLabel = "ADDRESS",
            description = "Bind address for HTTP and gRPC. Default: 127.0.0.1. Beyond loopback, it needs API keys, "
                    + "such as one of your choice in the environment variable GRAPE_SERVER_API_KEY")
    private @Nullable String httpHost;

    @Option(names = "--insecure", description = "Serve other machines and other users without API keys or TLS")
    private boolean insecure;

    @Option(
            names = "--threading",
            paramLabel = "MODE",
            description = "shared, dedicated or auto. Default: auto, which is dedicated from four processors")
    private @Nullable String threading;

    @Option(
            names = "--unsafe-bootstrap-with-quorum",
            description = {
                "Bootstrap a new cluster without waiting for all initial members. "
                        + "DANGER: acknowledged writes are lost if a missing member, or this node with a previous "
                        + "data directory, was ever part of the cluster. Use it once, on a majority of the members, "
                        + "and only if the missing members are permanently gone"
            })
    private boolean bootstrapWithQuorum;

    @Option(names = "--print-config", description = "Print the effective configuration and exit")
    private boolean printConfig;

    @Option(
            names = "--parent-pid",
            paramLabel = "PID",
            hidden = true,
            description = "Exit when the process with this id exits")
    private @Nullable Long parentPid;

    @Option(
            names = "--clients-lock",
            paramLabel = "FILE",
            hidden = true,
            description = "Exit when no process holds a shared POSIX lock on this file")
    private @Nullable Path clientsLock;

    @Option(
            names = "--address-file",
            paramLabel = "FILE",
            hidden = true,
            description =
                    "Write the process id and the addresses of REST and gRPC to this JSON file while the node serves them")
    private @Nullable Path addressFile;

    private boolean hasFreePort;

    @Override
    public Integer call() throws InterruptedException, IOException {
        hasFreePort = Objects.equals(port, 0) && seeds.isEmpty();
        if (hasFreePort) {
            port = FreePorts.find(1).getFirst();
        }
        OptionRules.of(spec)
                .excludes("--print-config", "--unsafe-bootstrap-with-quorum", "--parent-pid")
                .excludes("--join", "--unsafe-bootstrap-with-quorum")
                .excludes("--print-config", "--moved-from")
                .requires("--api-key-file", "--join")
                .noEffectIf(
                        hasWildcardHost() && httpHost != null && !httpHost.equals(host),
                        "as a wildcard together with --http-host",
                        "--host")
                .noEffectIf(
                        System.getenv("GRAPE_DATA_DIRECTORY") != null, "while GRAPE_DATA_DIRECTORY is set", "--data")
                .noEffectIf(
                        System.getenv("GRAPE_CLUSTER_MEMBERS") != null,
                        "while GRAPE_CLUSTER_MEMBERS is set",
                        "--port",
                        "--host");
        NodeConfig config = configure();
        OptionRules.of(spec)
                .noEffectIf(config.members().size() == 1, "on a single node", "--unsafe-bootstrap-with-quorum");
        QdrantVariables.warnings(config, System.getenv()).forEach(warning -> err().println("WARNING: " + warning));
        if (printConfig) {
            out().print(ConfigPrinter.print(config));
            out().flush();
            return ExitCode.OK;
        }
        if (hasWildcardHost()) {
            err().println("--host " + host + " applies to HTTP and gRPC. The UDP port listens on "
                    + config.bindEndpoint() + ".");
        }
        exitWithParent();
        return NodeRunner.run(config, bootstrapPolicy(), out(), gateway -> {
            publishAddresses(gateway);
            exitAfterLastClient();
        });
    }

    /** Returns the node's configuration, after preparing an empty data directory to join or rejoin a cluster. */
    NodeConfig configure() {
        NodeConfig config = config();
        DataDirectory.requireSupportedFormat(config.dataDirectory());
        if (!seeds.isEmpty() && !JoinedConfig.exists(config.dataDirectory())) {
            OptionRules.of(spec).noEffectIf(printConfig, "with --print-config before the node has joined", "--join");
            NodeConfigFile.checkJoinable(configFile, overrides());
            if (port != null && MemberConfig.portOf("host:" + port) < 0) {
                throw new ParameterException(spec.commandLine(), "--port must be 1 to 65535, but is " + port);
            }
            ClusterJoiner.join(config, seeds, advertisedHost(), port, ClientOptions.credentials(keyFile));
            config = config();
        }
        if (movedFrom != null) {
            String endpoint = requestedEndpoint(config);
            ServedNode.checkExposure(
                    config, Objects.requireNonNullElse(config.aeron().bind(), endpoint));
            EndpointGuard.move(config, movedFrom, endpoint);
            config = config();
        }
        String registered = "without --moved-from, because the node has joined at " + config.endpoint();
        OptionRules.of(spec)
                .noEffectIf(port != null && port != MemberConfig.portOf(config.endpoint()), registered, "--port")
                .noEffectIf(!hasWildcardHost() && !config.endpoint().startsWith(host + ":"), registered, "--host");
        if (!printConfig) {
            NodeRunner.checkFounder(config);
        }

        return config;
    }

    private boolean hasWildcardHost() {
        return host != null && WILDCARD_HOSTS.contains(host);
    }

    /** Returns the host of the UDP endpoint, or null for the default. Peers could not reach a wildcard. */
    private @Nullable String advertisedHost() {
        return hasWildcardHost() ? null : host;
    }

    /** The configuration of a node that has joined has its previous endpoint, whatever the options. */
    private String requestedEndpoint(NodeConfig config) {
        String endpoint = config.endpoint();
        String configuredHost = endpoint.substring(0, endpoint.lastIndexOf(':'));
        return Objects.requireNonNullElse(advertisedHost(), configuredHost) + ":"
                + Objects.requireNonNullElse(port, MemberConfig.portOf(endpoint));
    }

    private NodeConfig config() {
        if (configFile == null) {
            return NodeConfigFile.single(
                    dataDirectory,
                    Objects.requireNonNullElse(advertisedHost(), "localhost") + ":"
                            + (port == null ? NodeConfig.DEFAULT_PORT : port),
                    overrides());
        }
        if (dataDirectory != null || (seeds.isEmpty() && ((port != null && !hasFreePort) || host != null))) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--host, --data and --port cannot be used with --config; set them in the configuration file");
        }
        int singleNodePort = hasFreePort ? Objects.requireNonNull(port) : NodeConfig.DEFAULT_PORT;
        return NodeConfigFile.load(configFile, "localhost:" + singleNodePort, overrides());
    }

    /** Returns the environment, with the variables that options take precedence over replaced. */
    private Map<String, String> overrides() {
        Map<String, String> variables = new HashMap<>(System.getenv());
        if (httpPort != null) {
            variables.put("GRAPE_HTTP_PORT", httpPort.toString());
        }
        if (grpcPort != null) {
            variables.put("GRAPE_HTTP_GRPC_PORT", grpcPort.toString());
        }
        if (httpHost != null) {
            variables.put("GRAPE_HTTP_HOST", ConfigPrinter.formatValue(httpHost));
        } else if (hasWildcardHost()) {
            variables.put("GRAPE_HTTP_HOST", ConfigPrinter.formatValue("[::]".equals(host) ? "::" : host));
        }
        if (threading != null) {
            variables.put("GRAPE_THREADING", ConfigPrinter.formatValue(threading));
        }
        if (zone != null) {
            variables.put("GRAPE_NODE_ZONE", ConfigPrinter.formatValue(zone));
        }
        if (insecure) {
            variables.put("GRAPE_SECURITY_INSECURE", "true");
        }
        return variables;
    }

    private BootstrapPolicy bootstrapPolicy() {
        if (bootstrapWithQuorum) {
            err().println(
                            "WARNING: --unsafe-bootstrap-with-quorum lets this node vote before it has contacted all members. "
                                    + "Data previously stored by this node or by a missing member will be lost.");
        }
        return bootstrapWithQuorum ? BootstrapPolicy.UNSAFE_QUORUM : BootstrapPolicy.ALL_MEMBERS;
    }

    private void exitWithParent() {
        if (parentPid == null) {
            return;
        }
        Optional<ProcessHandle> parent = ProcessHandle.of(parentPid);
        if (parent.isEmpty()) {
            System.exit(ExitCode.OK);
        }
        var _ = parent.get().onExit().thenRun(() -> System.exit(ExitCode.OK));
    }

    /** A node that is killed leaves the file behind, so a reader must also check that the process is running. */
    private void publishAddresses(Optional<Gateway> gateway) {
        if (addressFile == null) {
            return;
        }
        ObjectNode addresses = Trees.object().put("pid", ProcessHandle.current().pid());
        gateway.ifPresent(started -> addresses.put("url", started.httpUrl()).put("grpc_port", started.grpcPort()));
        try {
            PrivateFiles.replace(addressFile, Trees.toJson(addresses)).toFile().deleteOnExit();
        } catch (IOException ex) {
            throw new UncheckedIOException("cannot write " + addressFile + ": " + IoErrors.reason(ex), ex);
        }
    }

    /** The lock is held until the process ends, so that a new client waits for the exit and then starts another node. */
    private void exitAfterLastClient() {
        Path file = clientsLock;
        if (file == null) {
            return;
        }
        Thread.ofPlatform().name("grape-clients-lock").daemon().start(() -> {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
                    FileLock _ = channel.lock()) {
                System.exit(ExitCode.OK);
            } catch (IOException ex) {
                err().println("grape: cannot lock " + file + ": " + IoErrors.reason(ex));
                System.exit(ExitCode.FAULT);
            }
        });
    }
}
