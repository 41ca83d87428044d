package io.grape.cli;

import io.grape.cluster.MemberConfig;
import io.grape.cluster.metadata.ClusterRecovery;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.node.DataDirectory;
import io.grape.store.checkpoint.CheckpointCopier;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code grape recover}: turns a surviving node into a new cluster after a permanent loss of quorum. */
@Command(
        name = "recover",
        mixinStandardHelpOptions = true,
        description = {
            "Forms a new cluster from one node after a permanent loss of quorum.",
            "Copies the node's latest checkpoints, so stop it cleanly first. It must host every group. Writes that it had not applied are lost."
        })
final class RecoverCommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "PATH", description = "Data directory of the surviving node; not modified")
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private Path source;

    @Option(
            names = "--data",
            required = true,
            paramLabel = "DIR",
            description = "Data directory to create; must be empty or not exist")
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private Path data;

    @Option(names = "--node", required = true, paramLabel = "ID", description = "Id of the node in the new cluster")
    private int soleNodeId;

    @Override
    public Integer call() {
        if (soleNodeId < 0 || soleNodeId > MemberConfig.MAX_NODE_ID) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "--node: node id " + soleNodeId + " is not between 0 and " + MemberConfig.MAX_NODE_ID);
        }
        if (DataDirectory.isInUse(source)) {
            throw new GrapeException(
                    ErrorCode.DATA_LOCKED,
                    source + " is in use by a running node: stop it cleanly, so that it writes its final checkpoints");
        }
        List<CheckpointCopier.Summary> summaries = ClusterRecovery.recover(source, data, soleNodeId);
        spec.commandLine().getOut().println("Recovered " + CheckpointCommand.summarize(summaries) + " to " + data);
        spec.commandLine()
                .getOut()
                .println("If the node was not stopped cleanly, writes since its last checkpoints are missing.");
        return ExitCode.OK;
    }
}
