package io.grape.node.config;

import io.grape.shards.table.NodeSpec;
import io.grape.store.config.NodeLimits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Every key there is. The reader takes no other; docs/configuration.md lists these, with the defaults that they have here.
 */
public final class ConfigKeys {
    private static final String MIB = "MiB";
    private static final String COUNT = "whole number";
    private static final String FILE = "path, from the file's directory";

    /** In the order of the page. */
    public static final List<ConfigKey> ALL = List.of(
            new ConfigKey(
                    "node", "id", COUNT, "Number of this node, 0 to 32767, unique in the cluster", NodeConfig::nodeId),
            new ConfigKey(
                    "cluster",
                    "members",
                    "list of {id, endpoint}",
                    "All voters, this node among them; each endpoint is host:port of its one UDP port",
                    ConfigKeys::members),
            new ConfigKey(
                    "cluster",
                    "shards",
                    "power of two",
                    "Hash slots; fixed when the cluster is formed, and equal on all nodes",
                    config -> config.groups().shards()),
            new ConfigKey(
                    "cluster",
                    "groups",
                    COUNT,
                    "Groups that hold points; 0 is one for each node, also for those that join; else fixed when the cluster is formed",
                    config -> config.groups().groups()),
            new ConfigKey(
                    "cluster",
                    "replicas",
                    COUNT,
                    "Nodes that hold each group, 1 to 9; 0 is every node, up to nine",
                    config -> config.groups().placement().replicas()),
            new ConfigKey(
                    "cluster",
                    "max-groups",
                    COUNT,
                    "Most groups that a cluster with one for each node may come to have, 1 to 64; equal on all nodes",
                    config -> config.groups().placement().maxGroups()),
            new ConfigKey(
                    "cluster",
                    "replace-after-s",
                    "s",
                    "A node that was not heard for so long is emptied, if the others have room; 0 is never",
                    config -> config.groups().placement().replaceAfterSeconds()),
            new ConfigKey(
                    "cluster",
                    "zones",
                    "map of lists",
                    "Nodes that may fail together, a rack or a data centre, by its name: replicas stand in different ones as far as there are",
                    ConfigKeys::zones),
            new ConfigKey(
                    "cluster",
                    "weights",
                    "map of numbers",
                    "Relative capacity of nodes by their ids; 1 is that of the others. With cluster.replicas a node holds as much more or less",
                    ConfigKeys::weights),
            new ConfigKey(
                    "data",
                    "directory",
                    FILE,
                    "Journal and vectors; belongs to this node alone",
                    config -> config.dataDirectory().toString()),
            new ConfigKey(
                    "sync",
                    "policy",
                    "force, async or none",
                    "When a write counts as durable: on a majority of disks, forced now and then, or in the page cache",
                    config -> config.syncPolicy().configName()),
            new ConfigKey(
                    "sync",
                    "interval-ms",
                    "ms",
                    "Time between forces under async",
                    config -> config.timing().forceIntervalMs()),
            new ConfigKey(
                    "raft",
                    "heartbeat-ms",
                    "ms",
                    "A leader speaks at least so often; for groups that rest, at least half as often",
                    config -> config.timing().heartbeatMs()),
            new ConfigKey(
                    "raft",
                    "election-timeout-ms",
                    "ms",
                    "A follower that hears nothing for so long, or up to twice as long, starts an election",
                    config -> config.timing().electionTimeoutMs()),
            new ConfigKey(
                    "raft",
                    "election-priority",
                    COUNT,
                    "0 to 100: below 100 this node waits longer before it stands for election; a hint",
                    config -> config.timing().electionPriority()),
            new ConfigKey(
                    "raft",
                    "commit-delay-ms",
                    "ms",
                    "A follower to which nothing else is sent for so long is told of a commit by itself; 0: at once, which costs"
                            + " two messages more an entry and follower",
                    config -> config.timing().commitDelayMs()),
            new ConfigKey(
                    "raft",
                    "lease-percent",
                    "%",
                    "0 to 90, of the election timeout: for so long a leader that a majority has answered reads without asking again;"
                            + " 0: it asks for each read. Only voters count that have leases too, and no shorter election timeout",
                    config -> config.timing().leasePercent()),
            new ConfigKey(
                    "journal",
                    "segment-mib",
                    MIB,
                    "Size of one journal file, written full of zeros first",
                    config -> config.journal().segmentMib()),
            new ConfigKey(
                    "journal",
                    "min-free-mib",
                    MIB,
                    "What journal, points and graphs leave free on their disk",
                    config -> config.journal().minFreeMib()),
            new ConfigKey(
                    "checkpoint",
                    "entries",
                    COUNT,
                    "Entries applied since the last checkpoint from which another is taken",
                    config -> config.journal().checkpoint().entries()),
            new ConfigKey(
                    "checkpoint",
                    "journal-mib",
                    MIB,
                    "Journal written since the last checkpoint from which another is taken",
                    config -> config.journal().checkpoint().journalMib()),
            new ConfigKey(
                    "checkpoint",
                    "interval-s",
                    "s",
                    "Time since the last checkpoint after which another is taken, if more was applied than the passing of time",
                    config -> config.journal().checkpoint().intervalSeconds()),
            new ConfigKey(
                    "checkpoint",
                    "trailing-entries",
                    COUNT,
                    "Entries that stay in the log for followers that are a little behind",
                    config -> config.journal().checkpoint().trailingEntries()),
            new ConfigKey(
                    "checkpoint",
                    "trailing-mib",
                    MIB,
                    "Journal from which on fewer of them stay: each start reads it, and followers that need more take the checkpoint",
                    config -> config.journal().checkpoint().trailingMib()),
            new ConfigKey(
                    "checkpoint",
                    "send-mib-per-s",
                    "MiB/s",
                    "Most that a node sends of snapshots, all groups together",
                    config -> config.journal().checkpoint().sendMibPerSecond()),
            new ConfigKey(
                    "checkpoint",
                    "send-streams",
                    COUNT,
                    "Followers that a node sends a snapshot to at a time, all groups together; others wait",
                    config -> config.journal().checkpoint().sendStreams()),
            new ConfigKey(
                    "aeron",
                    "external",
                    "true or false",
                    "Use a media driver that runs already, in aeron.directory",
                    config -> config.aeron().external()),
            new ConfigKey(
                    "aeron",
                    "directory",
                    "path",
                    "Directory of the media driver; an embedded one chooses its own",
                    config -> config.aeron().directory()),
            new ConfigKey(
                    "aeron",
                    "idle",
                    "backoff, yield, sleep or busy-spin",
                    "How the node's threads and an embedded driver's wait for work",
                    config -> config.aeron()
                            .idle()
                            .name()
                            .toLowerCase(Locale.ROOT)
                            .replace('_', '-')),
            new ConfigKey(
                    "aeron",
                    "driver-threads",
                    "auto, poller, shared or dedicated",
                    "Which threads do an embedded driver's work: the pipeline's, one of its own, or three; auto is poller below eight processors, else shared",
                    config -> config.aeron().threads()),
            new ConfigKey(
                    "threads",
                    "processors",
                    "map of numbers",
                    "The one processor that the thread pipeline, force, apply or query runs on, as Linux numbers them; one that is not named runs on any",
                    config -> new TreeMap<>(config.aeron().processors())),
            new ConfigKey(
                    "limits",
                    "max-batch-points",
                    COUNT,
                    "Points of one upsert, delete or get",
                    config -> config.limits().maxBatchPoints()),
            new ConfigKey(
                    "limits",
                    "max-k",
                    COUNT,
                    "Neighbours of one search",
                    config -> config.limits().maxK()),
            new ConfigKey(
                    "limits",
                    "max-dimension",
                    COUNT,
                    "Dimension of a new collection, at most " + NodeLimits.MAX_DIMENSION,
                    config -> config.limits().maxDimension()),
            new ConfigKey(
                    "limits",
                    "max-collections",
                    COUNT,
                    "Collections that live at once; the value of a group's leader counts, through its log",
                    config -> config.limits().maxCollections()),
            new ConfigKey(
                    "limits",
                    "max-sessions",
                    COUNT,
                    "Open sessions of clients",
                    config -> config.limits().maxSessions()),
            new ConfigKey(
                    "limits",
                    "max-clients",
                    COUNT,
                    "Clients whose writes are remembered for exactly-once; the value of a group's leader counts, through its log",
                    config -> config.limits().maxClients()),
            new ConfigKey(
                    "limits",
                    "in-flight-mib",
                    MIB,
                    "Writes that may be in the log and not yet committed; above it is back-pressure",
                    config -> config.limits().inFlightBytes() >> 20),
            new ConfigKey(
                    "limits",
                    "budget-mib",
                    MIB,
                    "Off-heap bytes of one collection; a write that might not fit is refused with MEMORY_LIMIT",
                    config -> config.limits().budgetBytes() >> 20),
            new ConfigKey(
                    "limits",
                    "node-budget-mib",
                    MIB,
                    "Off-heap bytes of all collections of the node; refused with MEMORY_LIMIT before it is reached",
                    config -> config.limits().nodeBudgetBytes() >> 20),
            new ConfigKey(
                    "clients",
                    "expiry-ms",
                    "ms",
                    "A client that wrote nothing for so long is forgotten; the leader's value counts",
                    config -> config.timing().clientExpiryMs()),
            new ConfigKey(
                    "index",
                    "enabled",
                    "true or false",
                    "Link collections into graphs; without them every search is exact",
                    config -> config.index().enabled()),
            new ConfigKey(
                    "index",
                    "min-rows",
                    COUNT,
                    "Points of a collection from which it has a graph",
                    config -> config.index().minRows()),
            new ConfigKey(
                    "index",
                    "max-tail-mib",
                    MIB,
                    "Points that are not linked yet; above it writes wait",
                    config -> config.index().maxTailMib()),
            new ConfigKey(
                    "index",
                    "builders",
                    COUNT,
                    "Threads that link points into graphs; with more than one, replicas differ in approximate answers",
                    config -> config.index().builders()),
            new ConfigKey(
                    "index",
                    "deferred-tail-mib",
                    MIB,
                    "Of a collection in a group, what bulk writes let wait to be linked while nobody searches; 0 links at once",
                    config -> config.index().tails().deferredMib()),
            new ConfigKey(
                    "index",
                    "searched-tail-kib",
                    "KiB",
                    "The same while there are searches; from twice as much on, bulk writes are let in more slowly than points are linked",
                    config -> config.index().tails().searchedKib()),
            new ConfigKey(
                    "rebalance",
                    "automatic",
                    "true or false",
                    "The leader of group 0 moves shards by itself where groups or loads differ by more than a tenth",
                    config -> config.operation().balance().automatic()),
            new ConfigKey(
                    "rebalance",
                    "mib-per-s",
                    "MiB/s",
                    "Most that a node sends, and takes, of shards that are handed over; less while clients wait longer than usual",
                    config -> config.operation().balance().mibPerSecond()),
            new ConfigKey(
                    "rebalance",
                    "digest-s",
                    "s",
                    "Time between two comparisons of the rows of each group's replicas; 0 for none",
                    config -> config.operation().balance().digestSeconds()),
            new ConfigKey(
                    "http",
                    "enabled",
                    "true or false",
                    "Serve metrics, probes and pages",
                    config -> config.operation().http().enabled()),
            new ConfigKey(
                    "http",
                    "host",
                    "address",
                    "Where the HTTP server listens",
                    config -> config.operation().http().host()),
            new ConfigKey(
                    "http",
                    "port",
                    "TCP port",
                    "Port of the HTTP server; -1 is the number of the node's UDP port, 0 any free one",
                    config -> config.operation().http().port()),
            new ConfigKey(
                    "http",
                    "tls-keystore",
                    FILE,
                    "PKCS #12 file with the certificate and its key; plain HTTP without it",
                    config -> text(config.operation().http().keyStore())),
            new ConfigKey(
                    "http",
                    "tls-password-file",
                    FILE,
                    "Holds the password of that file in its first line",
                    config -> text(config.operation().http().passwordFile())),
            new ConfigKey(
                    "security",
                    "keys-file",
                    FILE,
                    "API keys of clients, hashed, as grape keys writes them; without it every client may do everything",
                    config -> text(config.operation().security().keysFile())),
            new ConfigKey(
                    "security",
                    "failures-per-s",
                    COUNT,
                    "Connects without good credentials that are answered in a second; others hear nothing",
                    config -> config.operation().security().failuresPerSecond()),
            new ConfigKey(
                    "security",
                    "cluster-secret-file",
                    FILE,
                    "What all nodes know, in its first line, 32 characters or more; without it nodes believe whoever sends to them",
                    config -> text(config.operation().security().clusterSecretFile())),
            new ConfigKey(
                    "security",
                    "pages-need-key",
                    "true or false",
                    "Show HTTP pages other than the probes only to who brings a key of keys-file: Authorization: Bearer KEY",
                    config -> config.operation().security().pagesNeedKey()));

    private ConfigKeys() {}

    /** Returns the names of the sections. */
    static Set<String> sections() {
        return ALL.stream().map(ConfigKey::section).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Returns the names below a section; none for one that there is not. */
    static Set<String> names(String section) {
        return ALL.stream()
                .filter(key -> key.section().equals(section))
                .map(ConfigKey::name)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private static Map<String, List<Integer>> zones(NodeConfig config) {
        Map<String, List<Integer>> zones = new TreeMap<>();
        for (NodeSpec node : new TreeMap<>(config.groups().placement().special()).values()) {
            if (!node.zone().isEmpty()) {
                zones.computeIfAbsent(node.zone(), _ -> new ArrayList<>()).add(node.nodeId());
            }
        }
        return zones;
    }

    private static Map<Integer, Double> weights(NodeConfig config) {
        Map<Integer, Double> weights = new TreeMap<>();
        for (NodeSpec node : config.groups().placement().special().values()) {
            if (node.weight() != 1) {
                weights.put(node.nodeId(), node.weight());
            }
        }
        return weights;
    }

    private static List<Map<String, Object>> members(NodeConfig config) {
        return config.members().stream()
                .map(member -> {
                    Map<String, Object> shown = new LinkedHashMap<>();
                    shown.put("id", member.nodeId());
                    shown.put("endpoint", member.endpoint());
                    return shown;
                })
                .toList();
    }

    private static @Nullable Object text(@Nullable Path path) {
        return path == null ? null : path.toString();
    }
}
