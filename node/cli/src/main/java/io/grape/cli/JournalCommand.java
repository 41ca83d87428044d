package io.grape.cli;

import io.grape.node.DataDirectory;
import io.grape.raft.journal.JournalInspector;
import io.grape.raft.journal.JournalReport;
import io.grape.raft.journal.JournalSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code grape journal}: inspects and verifies a node's journal without modifying it. */
@Command(
        name = "journal",
        description = {
            "Inspects and verifies a node's journal (write-ahead log).",
            "Read-only, and safe to use while the node is running."
        },
        footer = "  grape journal inspect /var/lib/grape")
final class JournalCommand extends BaseCommand implements Runnable {
    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing subcommand: inspect or verify");
    }

    @Command(
            description = "Lists the journal's segments and groups, and any problems found.",
            footer = "  grape journal inspect /var/lib/grape")
    int inspect(@Parameters(paramLabel = "PATH", description = "Node data directory or journal directory") Path path)
            throws IOException {
        printAll(path);
        return ExitCode.OK;
    }

    @Command(
            description = "Verifies all checksums. Exits with 1 if acknowledged data may be corrupt.",
            footer = "  grape journal verify /var/lib/grape")
    int verify(@Parameters(paramLabel = "PATH", description = "Node data directory or journal directory") Path path)
            throws IOException {
        return printAll(path) ? ExitCode.OK : ExitCode.CHECK_FAILED;
    }

    private Path resolveJournalDirectory(Path path) {
        Path subdirectory = path.resolve("journal");
        Path directory = Files.isDirectory(subdirectory) ? subdirectory : path;
        if (!Files.isDirectory(directory)) {
            throw new ParameterException(spec.commandLine(), path + " is not a directory");
        }
        DataDirectory.requireSupportedFormat(
                directory.toAbsolutePath().resolve("..").normalize());
        return directory;
    }

    /** Prints the report of each pipeline's journal, and returns whether all are healthy. */
    private boolean printAll(Path path) throws IOException {
        boolean isHealthy = true;
        for (Path directory : JournalSet.directories(resolveJournalDirectory(path))) {
            JournalReport report = JournalInspector.inspect(directory);
            out().print(report.toText());
            isHealthy &= report.isHealthy();
        }
        out().flush();
        return isHealthy;
    }
}
