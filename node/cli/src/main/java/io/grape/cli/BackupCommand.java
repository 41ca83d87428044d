package io.grape.cli;

import io.grape.backup.Backup;
import io.grape.backup.BackupInfo;
import io.grape.backup.BackupListener;
import io.grape.backup.BackupRepository;
import io.grape.backup.BackupStatus;
import io.grape.backup.BackupStatus.State;
import io.grape.backup.Restore;
import io.grape.client.GrapeClient;
import io.grape.model.json.Trees;
import java.io.PrintWriter;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code grape backup}: creates, lists, verifies, prunes and restores backups of a running cluster. */
@Command(
        name = "backup",
        description = "Backs up and restores a running cluster.",
        footer = "  grape backup create /backup/grape")
final class BackupCommand extends BaseCommand implements Runnable {
    /** The arguments that all subcommands share. */
    static final class Location {
        @Spec(Spec.Target.MIXEE)
        @SuppressWarnings("NullAway.Init") // injected by picocli
        private CommandSpec command;

        @Parameters(
                index = "0",
                paramLabel = "LOCATION",
                description = "Directory on this machine, or s3://BUCKET/PREFIX")
        private String path = "";

        @Option(
                names = "--s3-endpoint",
                paramLabel = "URL",
                defaultValue = "${env:AWS_ENDPOINT_URL_S3:-${env:AWS_ENDPOINT_URL}}",
                description = "URL of an S3-compatible server. Default: AWS_ENDPOINT_URL_S3 or AWS_ENDPOINT_URL")
        private @Nullable URI s3Endpoint;

        OptionRules rules() {
            return OptionRules.of(command);
        }

        BackupRepository open() {
            rules().noEffectIf(!path.startsWith(BackupRepository.S3_SCHEME), "with a directory", "--s3-endpoint");
            return BackupRepository.open(path, s3Endpoint);
        }
    }

    private record Warnings(PrintWriter err) implements BackupListener {
        @Override
        public void onProgress(String collection, long points, long totalPoints) {}

        @Override
        public void onWarning(String message) {
            err.println("Warning: " + message);
        }
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing subcommand: create, list, verify, prune or restore");
    }

    @Command(
            description = {
                "Backs up every collection.",
                "Includes all writes acknowledged before it starts, and shares unchanged data with the last backup."
            },
            footer = {"  grape backup create /backup/grape", "  grape backup create s3://my-bucket/grape"})
    void create(
            @Mixin Location location,
            @Mixin ClientOptions options,
            @Mixin ResultPrinter printer,
            @Option(names = "--full", description = "Share no data with earlier backups") boolean isFull) {
        try (BackupRepository repository = location.open();
                GrapeClient client = options.connect()) {
            BackupInfo info = Backup.to(repository)
                    .full(isFull)
                    .listener(new Warnings(err()))
                    .run(client);
            BackupStatus status = new BackupStatus(info.id(), State.COMPLETE, info, "");
            printer.print(() -> json(status), () -> Stream.of(line(status)));
        }
    }

    @Command(description = "Lists the backups, oldest first.", footer = "  grape backup list /backup/grape --json")
    void list(@Mixin Location location, @Mixin ResultPrinter printer) {
        try (BackupRepository repository = location.open()) {
            print(printer, repository.list());
        }
    }

    @Command(
            description = "Verifies the checksum of every point. Exits with 1 if a backup is corrupt.",
            footer = "  grape backup verify /backup/grape")
    int verify(
            @Mixin Location location,
            @Mixin ResultPrinter printer,
            @Option(names = "--id", paramLabel = "ID", description = "Backup to verify. Default: all complete backups")
                    @Nullable
                    String id) {
        try (BackupRepository repository = location.open()) {
            List<BackupStatus> backups = repository.verify(id);
            print(printer, backups);
            boolean isCorrupt = backups.stream().anyMatch(backup -> backup.state() == State.CORRUPT);
            return isCorrupt ? ExitCode.CHECK_FAILED : ExitCode.OK;
        }
    }

    @Command(
            description = "Deletes old backups and the data that only they use.",
            footer = "  grape backup prune /backup/grape --keep 7")
    void prune(
            @Mixin Location location,
            @Mixin ResultPrinter printer,
            @Option(
                            names = "--keep",
                            required = true,
                            paramLabel = "N",
                            description = "Number of latest complete backups to keep of each cluster")
                    int keep,
            @Option(
                            names = "--cluster",
                            paramLabel = "UID",
                            description = "Prune only this cluster, as listed; allows --keep 0")
                    @Nullable
                    String clusterUid,
            @Option(names = "--incomplete", description = "Also delete incomplete backups that may still be running")
                    boolean allIncomplete) {
        if (clusterUid == null) {
            location.rules().positive("--keep");
        } else {
            location.rules().notNegative("--keep");
        }
        try (BackupRepository repository = location.open()) {
            BackupRepository.Pruned result = repository.prune(keep, allIncomplete, clusterUid);
            String outcome = result.blockedBy().isEmpty()
                    ? String.format(Locale.ROOT, "Freed %,d bytes", result.freedBytes())
                    : "Freed no space, because " + result.blockedBy()
                            + " may still be running; prune again later, or with --incomplete";
            printer.print(
                    () -> Trees.object()
                            .put("freedBytes", result.freedBytes())
                            .set("deleted", Trees.array(result.deleted(), Trees::scalar))
                            .set("blockedBy", Trees.array(result.blockedBy(), Trees::scalar)),
                    () -> Stream.concat(result.deleted().stream().map(id -> "Deleted " + id), Stream.of(outcome)));
        }
    }

    @Command(
            description = {
                "Restores collections into a running cluster of any size.",
                "They receive their names only when all are complete."
            },
            footer = {
                "  grape backup restore /backup/grape",
                "  grape backup restore /backup/grape -c films --as old-films"
            })
    void restore(
            @Mixin Location location,
            @Mixin ClientOptions options,
            @Mixin ResultPrinter printer,
            @Option(
                            names = "--id",
                            paramLabel = "ID",
                            description = "Backup to restore. Default: the latest complete one")
                    @Nullable
                    String id,
            @Option(
                            names = {"-c", "--collection"},
                            paramLabel = "NAME",
                            description = "Restore only the collection with this name or alias")
                    @Nullable
                    String collection,
            @Option(
                            names = "--as",
                            paramLabel = "NAME",
                            description = "Restore that collection under this name, without its aliases")
                    @Nullable
                    String newName,
            @Option(names = "--overwrite", description = "Replace existing collections and aliases of the same names")
                    boolean mayOverwrite,
            @Option(
                            names = "--no-expiry",
                            description = "Turn expiry off in the restored collections, so that they keep every point")
                    boolean omitsExpiry) {
        location.rules().requires("--as", "--collection");
        try (BackupRepository repository = location.open()) {
            Restore restore = id == null ? Restore.latest(repository) : Restore.of(repository, id);
            if (collection != null) {
                restore.collection(collection, newName);
            }
            BackupInfo info;
            try (GrapeClient client = options.connect()) {
                info = restore.overwrite(mayOverwrite)
                        .expiry(!omitsExpiry)
                        .listener(new Warnings(err()))
                        .run(client);
                ModelCheck.run(
                        client,
                        newName == null ? info.collections().keySet() : List.of(newName),
                        new Warnings(err())::onWarning);
            }
            printer.print(
                    () -> Trees.object().put("id", info.id()).set("collections", collectionsJson(info)),
                    () -> Stream.of("Restored " + summarize(info) + " from backup " + info.id()));
        }
    }

    private static void print(ResultPrinter printer, List<BackupStatus> backups) {
        List<String> lines = backups.stream().map(BackupCommand::line).toList();
        printer.print(
                () -> Trees.array(backups, BackupCommand::json),
                () -> lines.isEmpty() ? Stream.of("No backups") : lines.stream());
    }

    private static String line(BackupStatus backup) {
        BackupInfo info = backup.info();
        String details = info == null
                ? backup.problem()
                : String.format(
                        Locale.ROOT,
                        "%s, %,d bytes (%,d added), cluster %s%s",
                        summarize(info),
                        info.bytes(),
                        info.addedBytes(),
                        info.clusterUid(),
                        info.isOneInstant() ? "" : ", not one instant");
        return backup.id() + "  " + state(backup) + "  " + details;
    }

    private static JsonNode json(BackupStatus backup) {
        BackupInfo info = backup.info();
        ObjectNode json = Trees.object().put("id", backup.id()).put("state", state(backup));
        if (info == null) {
            return json.put("problem", backup.problem());
        }
        return json.put("cluster", info.clusterUid())
                .put("points", info.points())
                .put("bytes", info.bytes())
                .put("addedBytes", info.addedBytes())
                .put("oneInstant", info.isOneInstant())
                .set("collections", collectionsJson(info));
    }

    private static String state(BackupStatus backup) {
        return backup.state().name().toLowerCase(Locale.ROOT);
    }

    private static JsonNode collectionsJson(BackupInfo info) {
        return Trees.array(
                info.collections().entrySet(),
                entry -> Trees.object().put("name", entry.getKey()).put("points", entry.getValue()));
    }

    private static String summarize(BackupInfo info) {
        int count = info.collections().size();
        return String.format(Locale.ROOT, "%d collection%s, %,d points", count, count == 1 ? "" : "s", info.points());
    }
}
