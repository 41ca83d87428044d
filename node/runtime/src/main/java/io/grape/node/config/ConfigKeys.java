package io.grape.node.config;

import io.grape.cluster.MemberConfig;
import io.grape.transport.tls.TlsFiles;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * All configuration keys. The parser rejects any other key, and the table in docs/reference/configuration.md is
 * generated from this list.
 */
public final class ConfigKeys {
    private static final String MIB = "MiB";
    private static final String INTEGER = "integer";
    private static final String FILE = "path, relative to the configuration file";

    /** All keys, in documentation order. */
    public static final List<ConfigKey> ALL = List.of(
            new ConfigKey(
                    "node",
                    "id",
                    INTEGER,
                    "Unique id of this node within the cluster, from 0 to 32767",
                    NodeConfig::nodeId),
            new ConfigKey(
                    "node",
                    "zone",
                    "name",
                    "Failure domain of this node, such as a rack or data centre; replicas are spread across zones",
                    config -> config.groups().placement().zone()),
            new ConfigKey(
                    "node",
                    "weight",
                    "number",
                    "Relative capacity of this node, at most 100; replicas are assigned in proportion",
                    config -> config.groups().placement().weight()),
            new ConfigKey(
                    "cluster",
                    "members",
                    "list of {id, endpoint}",
                    "The initial cluster members and this node; each endpoint is a UDP host:port",
                    config -> members(config.members())),
            new ConfigKey(
                    "cluster",
                    "shards",
                    "power of two",
                    "Number of shards; fixed at bootstrap and must match on all nodes",
                    config -> config.groups().shards()),
            new ConfigKey(
                    "cluster",
                    "groups",
                    "integer or per-node",
                    "Number of data groups, fixed at bootstrap; 0 keeps one until the nodes outnumber cluster.replicas, "
                            + "and then one per node; per-node gives every node one from the start",
                    config -> config.groups().groups() == GroupSettings.ONE_PER_NODE
                            ? GroupSettings.ONE_PER_NODE_NAME
                            : config.groups().groups()),
            new ConfigKey(
                    "cluster",
                    "initial-groups",
                    INTEGER,
                    "Number of data groups at bootstrap, unless cluster.groups fixes it; 0 derives it from the "
                            + "initial members. A cluster with several groups adds one for each node that has none",
                    config -> config.groups().initialGroups()),
            new ConfigKey(
                    "cluster",
                    "replicas",
                    INTEGER,
                    "Replication factor, from 1 to 9, or the node count if that is smaller; "
                            + "0 replicates to every node, up to nine",
                    config -> config.groups().placement().replicas()),
            new ConfigKey(
                    "cluster",
                    "replace-after-s",
                    "s",
                    "Drain a node that is unreachable for this long, if other nodes can host its replicas; "
                            + "0 disables automatic drains",
                    config -> config.groups().placement().replaceAfterSeconds()),
            new ConfigKey(
                    "data",
                    "directory",
                    FILE,
                    "Directory for the journal and collections; must not be shared with another node",
                    config -> config.dataDirectory().toString()),
            new ConfigKey(
                    "sync",
                    "policy",
                    "force, async or none",
                    "When the journal is synced: before a write is acknowledged (force), "
                            + "periodically (async) or by the operating system (none)",
                    config -> config.syncPolicy().configName()),
            new ConfigKey(
                    "sync",
                    "interval-ms",
                    "ms",
                    "Interval between journal syncs under the async policy",
                    config -> config.timing().syncIntervalMs()),
            new ConfigKey(
                    "raft",
                    "heartbeat-ms",
                    "ms",
                    "Interval between leader heartbeats; up to twice as long for hibernating groups",
                    config -> config.timing().heartbeatMs()),
            new ConfigKey(
                    "raft",
                    "election-timeout-ms",
                    "ms",
                    "A follower starts an election after one to two times this long without leader contact",
                    config -> config.timing().electionTimeoutMs()),
            new ConfigKey(
                    "raft",
                    "lease-percent",
                    "%",
                    "Leader lease for reads, as 0 to 90 percent of the election timeout; 0 confirms "
                            + "leadership for every read. Only voters with leases enabled and an equal or "
                            + "longer election timeout count towards a lease",
                    config -> config.timing().leasePercent()),
            new ConfigKey(
                    "journal",
                    "back-end",
                    "write or mapped",
                    "How the journal is appended to: with positional writes (write) or through a memory mapping (mapped)",
                    config -> config.journal().backEnd().configName()),
            new ConfigKey(
                    "journal",
                    "segment-mib",
                    MIB,
                    "Size of each journal segment file, which is preallocated with zeros",
                    config -> config.journal().segmentMib()),
            new ConfigKey(
                    "journal",
                    "min-free-mib",
                    MIB,
                    "Free disk space below which writes that add data are rejected",
                    config -> config.journal().minFreeMib()),
            new ConfigKey(
                    "checkpoint",
                    "entries",
                    INTEGER,
                    "Take a checkpoint after at most this many applied entries",
                    config -> config.journal().checkpoint().entries()),
            new ConfigKey(
                    "checkpoint",
                    "interval-s",
                    "s",
                    "Take a checkpoint after at most this long, unless only clock entries were applied",
                    config -> config.journal().checkpoint().intervalSeconds()),
            new ConfigKey(
                    "checkpoint",
                    "trailing-entries",
                    INTEGER,
                    "Log entries retained before a checkpoint for lagging followers",
                    config -> config.journal().checkpoint().trailingEntries()),
            new ConfigKey(
                    "checkpoint",
                    "trailing-mib",
                    MIB,
                    "Journal size above which fewer trailing entries are retained, to bound startup time; "
                            + "a lagging follower is allowed another 5 % of the size of the data",
                    config -> config.journal().checkpoint().trailingMib()),
            new ConfigKey(
                    "checkpoint",
                    "send-mib-per-s",
                    "MiB/s",
                    "Maximum snapshot send rate of a node, across all groups",
                    config -> config.journal().checkpoint().sendMibPerSecond()),
            new ConfigKey(
                    "aeron",
                    "bind",
                    "host:port",
                    "UDP address to listen on, such as 0.0.0.0:9410; if unset, the endpoint that the node advertises",
                    config -> config.aeron().bind()),
            new ConfigKey(
                    "aeron",
                    "external",
                    "true or false",
                    "Use the media driver that grape driver runs in aeron.directory; it does not limit unauthenticated senders",
                    config -> config.aeron().external()),
            new ConfigKey(
                    "aeron",
                    "directory",
                    "path",
                    "Media driver directory; if unset, an embedded driver chooses one",
                    config -> config.aeron().directory()),
            new ConfigKey(
                    "aeron",
                    "idle",
                    "backoff, yield, sleep or busy-spin",
                    "Idle strategy of the node's threads and the embedded driver",
                    config -> config.aeron()
                            .idle()
                            .name()
                            .toLowerCase(Locale.ROOT)
                            .replace('_', '-')),
            new ConfigKey(
                    "threading",
                    ConfigKey.TOP_LEVEL,
                    "shared, dedicated or auto",
                    "Whether ingress and the pipelines share one thread; auto is dedicated from four processors",
                    config -> config.operation().threads().mode().configName()),
            new ConfigKey(
                    "threads",
                    "pipelines",
                    INTEGER,
                    "Dedicated pipeline threads, at most 16; 0 uses one per four available processors, from 1 to 4."
                            + " Each has a journal of at least two segments, which remains if the number is lowered",
                    config -> config.operation().threads().pipelines()),
            new ConfigKey(
                    "threads",
                    "processors",
                    "map of numbers",
                    "Pins threads to Linux CPU numbers: query (the first worker), and either pipeline, sync and apply "
                            + "(shared) or ingress, pipeline-N, sync-N and apply-N (dedicated)",
                    config -> new TreeMap<>(config.aeron().processors())),
            new ConfigKey(
                    "threads",
                    "query-workers",
                    INTEGER,
                    "Threads that read points, at most 256; 0 uses one fewer than the available processors, from 1 to 32",
                    config -> config.operation().threads().queryWorkers()),
            new ConfigKey(
                    "limits",
                    "max-batch-points",
                    INTEGER,
                    "Maximum points per get or import message; clients also split bulk writes to several groups at this size",
                    config -> config.limits().maxBatchPoints()),
            new ConfigKey(
                    "limits",
                    "max-k",
                    INTEGER,
                    "Maximum results per search, at most 16384",
                    config -> config.limits().maxK()),
            new ConfigKey(
                    "limits",
                    "max-collections",
                    INTEGER,
                    "Maximum number of collections; the leader's value is replicated to its group",
                    config -> config.limits().maxCollections()),
            new ConfigKey(
                    "limits",
                    "drop-retention-s",
                    "s",
                    "How long a dropped collection can be brought back; 0 deletes it at once. The leader's value at the drop applies",
                    config -> config.limits().dropRetentionMs() / 1000),
            new ConfigKey(
                    "limits",
                    "max-sessions",
                    INTEGER,
                    "Maximum number of open client sessions",
                    config -> config.limits().maxSessions()),
            new ConfigKey(
                    "limits",
                    "max-clients",
                    INTEGER,
                    "Maximum clients tracked for write deduplication; "
                            + "the leader's value is replicated to its group",
                    config -> config.limits().maxClients()),
            new ConfigKey(
                    "limits",
                    "in-flight-mib",
                    MIB,
                    "Maximum size of uncommitted writes; further writes are back-pressured",
                    config -> config.limits().inFlightBytes() >> 20),
            new ConfigKey(
                    "limits",
                    "budget-mib",
                    MIB,
                    "Storage quota per collection, by default unlimited (1 PiB); "
                            + "writes that might exceed it fail with MEMORY_LIMIT",
                    config -> config.limits().budgetBytes() >> 20),
            new ConfigKey(
                    "limits",
                    "node-budget-mib",
                    MIB,
                    "Storage quota for all collections on the node, by default unlimited (1 PiB); "
                            + "writes that might exceed it fail with MEMORY_LIMIT",
                    config -> config.limits().nodeBudgetBytes() >> 20),
            new ConfigKey(
                    "clients",
                    "expiry-ms",
                    "ms",
                    "Discard a client's deduplication state after this long without a write; "
                            + "the leader's value applies",
                    config -> config.timing().clientExpiryMs()),
            new ConfigKey(
                    "index",
                    "enabled",
                    "true or false",
                    "Build graph indexes; if false, every search is exact",
                    config -> config.index().enabled()),
            new ConfigKey(
                    "index",
                    "min-rows",
                    INTEGER,
                    "Minimum number of points before a collection is indexed",
                    config -> config.index().minRows()),
            new ConfigKey(
                    "index",
                    "builders",
                    INTEGER,
                    "Number of indexing threads, or 0 for one per available processor; with more than one, "
                            + "approximate results may differ between replicas",
                    config -> config.index().builders()),
            new ConfigKey(
                    "payload-index",
                    "max-automatic",
                    INTEGER,
                    "Maximum number of automatic payload indexes per collection and group, up to 64; "
                            + "0 turns them off and deletes them",
                    config -> config.index().maxAutomatic()),
            new ConfigKey(
                    "rebalance",
                    "automatic",
                    "true or false",
                    "Rebalance automatically when the groups' shard counts or loads deviate by over 10%",
                    config -> config.operation().balance().automatic()),
            new ConfigKey(
                    "rebalance",
                    "mib-per-s",
                    "MiB/s",
                    "Maximum shard migration rate of a node in each direction; "
                            + "reduced while client latency is elevated",
                    config -> config.operation().balance().mibPerSecond()),
            new ConfigKey(
                    "consistency-check",
                    "interval-s",
                    "s",
                    "Interval between consistency checks of each group's replicas; 0 disables them",
                    config -> config.operation().balance().consistencyCheckSeconds()),
            new ConfigKey(
                    "scrub",
                    "mib-per-s",
                    "MiB/s",
                    "Maximum rate at which a node verifies stored data in the background; 0 disables the scrub",
                    config -> config.operation().scrubMibPerSecond()),
            new ConfigKey(
                    "warm-up",
                    "max-s",
                    "s",
                    "Maximum time for which grape serve exercises its request code before it reports ready; 0 disables the warm-up",
                    config -> config.operation().warmUpSeconds()),
            new ConfigKey(
                    "http",
                    "enabled",
                    "true or false",
                    "Serve REST, gRPC, the console, metrics and health probes",
                    config -> config.operation().http().enabled()),
            new ConfigKey(
                    "http",
                    "host",
                    "address",
                    "Bind address of the HTTP and gRPC servers",
                    config -> config.operation().http().host()),
            new ConfigKey(
                    "http",
                    "port",
                    "TCP port",
                    "HTTP port; 0 picks a free port; -1 is 6333 on a node with the default UDP port, "
                            + "and otherwise the UDP port's number if that is free",
                    config -> config.operation().http().port()),
            new ConfigKey(
                    "http",
                    "grpc-port",
                    "TCP port",
                    "gRPC port; 0 picks a free port; -1 is 6334 on a node with the default UDP port, and otherwise 0",
                    config -> config.operation().http().grpcPort()),
            new ConfigKey(
                    "http",
                    "plain-text",
                    "true or false",
                    "Serve REST and gRPC without TLS even though tls.certificate is set, for example behind a proxy",
                    config -> config.operation().http().plainText()),
            new ConfigKey(
                    "http",
                    "allowed-hosts",
                    "list of host names",
                    "Domain names under which a node without API keys accepts HTTP requests",
                    config -> config.operation().http().allowedHosts()),
            new ConfigKey(
                    "http",
                    "allowed-origins",
                    "list of origins",
                    "Other origins whose web pages may call the REST API (CORS), such as https://app.example.org",
                    config -> config.operation().http().allowedOrigins()),
            new ConfigKey(
                    "security",
                    "keys-file",
                    FILE,
                    "File of hashed API keys, managed with grape keys; without it or GRAPE_SERVER_API_KEY, "
                            + "all clients have full access",
                    config -> text(config.operation().security().keysFile())),
            new ConfigKey(
                    "security",
                    "insecure",
                    "true or false",
                    "Let every port listen beyond loopback without API keys or TLS; set by --insecure",
                    config -> config.operation().security().insecure()),
            new ConfigKey(
                    "tls",
                    "certificate",
                    FILE,
                    "PEM certificate chain for Aeron, REST and gRPC; if unset, traffic is plain text and peers are not authenticated",
                    config -> tlsFile(config, TlsFiles::certificate)),
            new ConfigKey(
                    "tls",
                    "key",
                    FILE,
                    "Unencrypted PKCS #8 PEM key of the certificate",
                    config -> tlsFile(config, TlsFiles::key)),
            new ConfigKey(
                    "tls",
                    "ca",
                    FILE,
                    "PEM certificates of the CAs that sign the certificates of nodes",
                    config -> tlsFile(config, TlsFiles::ca)));

    private ConfigKeys() {}

    private static @Nullable Object tlsFile(NodeConfig config, Function<TlsFiles, @Nullable Path> file) {
        TlsFiles tls = config.operation().security().tls();
        return tls == null ? null : text(file.apply(tls));
    }

    /** Returns the names of the sections. */
    static Set<String> sections() {
        return ALL.stream().map(ConfigKey::section).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Returns whether a section is a single value rather than a map of keys. */
    static boolean isValue(String section) {
        return names(section).contains(ConfigKey.TOP_LEVEL);
    }

    /** Returns the key names in a section, or an empty set for an unknown section. */
    static Set<String> names(String section) {
        return ALL.stream()
                .filter(key -> key.section().equals(section))
                .map(ConfigKey::name)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    static List<Map<String, Object>> members(List<MemberConfig> members) {
        return members.stream()
                .map(member -> {
                    Map<String, Object> fields = new LinkedHashMap<>();
                    fields.put("id", member.nodeId());
                    fields.put("endpoint", member.endpoint());
                    if (member.joining()) {
                        fields.put("joining", true);
                    }
                    return fields;
                })
                .toList();
    }

    private static @Nullable Object text(@Nullable Path path) {
        return path == null ? null : path.toString();
    }
}
