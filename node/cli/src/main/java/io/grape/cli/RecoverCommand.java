package io.grape.cli;

import io.grape.cluster.MemberConfig;
import io.grape.cluster.recovery.ClusterRecovery;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.node.DataDirectory;
import io.grape.node.config.JoinedConfig;
import io.grape.shards.ShardTable;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code grape recover}: turns a damaged node, or the survivor of a permanent loss of quorum, into a new cluster. */
@Command(
        name = "recover",
        description = {
            "Salvages a stopped node into a new single-node cluster, after damage or a permanent loss of quorum.",
            "Copies every point that can be verified. Exits with 1 if the new directory is usable but may lack data."
        },
        footer = {
            "  grape recover grape-data --data grape-data.recovered",
            "  grape recover /var/lib/grape.old --data /var/lib/grape --node 1"
        })
final class RecoverCommand extends BaseCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "PATH", description = "Data directory of the stopped node; not modified")
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private Path source;

    @Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            description = "Data directory to create; must be empty or not exist")
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private Path data;

    @Option(
            names = "--node",
            paramLabel = "ID",
            description = "Id of the node in the new cluster. Default: its old id, or 0 if it used --join")
    private @Nullable Integer nodeId;

    @Override
    public Integer call() {
        Optional<ClusterRecovery.Origin> origin = DataDirectory.origin(source);
        // The id of a node that joined is in its old directory, not in its configuration.
        int configuredId = JoinedConfig.exists(source)
                ? 0
                : origin.map(ClusterRecovery.Origin::nodeId).orElse(0);
        int soleNodeId = nodeId == null ? configuredId : nodeId;
        if (soleNodeId < 0 || soleNodeId > MemberConfig.MAX_NODE_ID) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "--node: node id " + soleNodeId + " is not between 0 and " + MemberConfig.MAX_NODE_ID);
        }
        if (DataDirectory.isInUse(source)) {
            throw new GrapeException(ErrorCode.DATA_LOCKED, source + " is in use by a running node: stop it first");
        }
        ClusterRecovery.Result result = ClusterRecovery.recover(source, origin, data, soleNodeId);
        print(result, soleNodeId, out());
        return result.losses().isEmpty() ? ExitCode.OK : ExitCode.CHECK_FAILED;
    }

    private void print(ClusterRecovery.Result result, int soleNodeId, PrintWriter out) {
        out.println("Recovered " + CheckpointCommand.summarize(result.checkpoints()) + " to " + data);
        ClusterRecovery.Losses losses = result.losses();
        if (losses.isEmpty()) {
            out.println("Everything that the node held was saved.");
        } else {
            losses.problems().forEach(problem -> out.println("WARNING: " + problem));
            out.println("Points known to be lost: " + losses.lostPoints()
                    + ". Points that may be stale or have reappeared: " + losses.uncertainPoints()
                    + ". Their ids are in " + data.resolve(ClusterRecovery.REPORT_FILE));
        }
        if (result.hadPeers()) {
            out.println("Writes that reached only the other nodes of the old cluster are missing.");
        }
        out.println(
                soleNodeId == 0 && result.shards() == ShardTable.DEFAULT_SHARD_COUNT
                        ? "The new directory is ready: grape serve --data " + data
                        : "The new directory is ready. Set data.directory to it, node.id to " + soleNodeId
                                + " and cluster.shards to " + result.shards()
                                + ", and list only this node in cluster.members.");
    }
}
