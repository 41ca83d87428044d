package io.grape.cli;

import io.grape.backup.BackupRepository;
import io.grape.backup.BackupWriter;
import io.grape.backup.Manifest;
import io.grape.backup.Restorer;
import io.grape.client.GrapeClient;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.json.Trees;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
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
@Command(name = "backup", mixinStandardHelpOptions = true, description = "Backs up and restores a running cluster.")
final class BackupCommand implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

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

    /** The output for one backup. It does not retain the manifest, whose size grows with the data. */
    private record Report(String id, ObjectNode json, String line) {
        static Report of(Manifest manifest, String state) {
            Report report = of(
                    manifest.id(),
                    state,
                    String.format(
                            Locale.ROOT,
                            "%s, %,d bytes (%,d added), cluster %s",
                            summarize(manifest.collections()),
                            manifest.bytes(),
                            manifest.addedBytes(),
                            manifest.clusterUid()));
            report.json
                    .put("cluster", manifest.clusterUid())
                    .put("points", manifest.points())
                    .put("bytes", manifest.bytes())
                    .put("addedBytes", manifest.addedBytes())
                    .set("collections", collectionsJson(manifest.collections()));
            return report;
        }

        private static Report of(String id, String state, String details) {
            return new Report(id, Trees.object().put("id", id).put("state", state), id + "  " + state + "  " + details);
        }

        static Report ofProblem(String id, String state, String problem) {
            Report report = of(id, state, problem);
            report.json.put("problem", problem);
            return report;
        }

        boolean hasProblem() {
            return json.has("problem");
        }
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing subcommand: create, list, verify, prune or restore");
    }

    @Command(
            mixinStandardHelpOptions = true,
            description = {
                "Backs up every collection.",
                "Includes all writes acknowledged before it starts, and shares unchanged data with the last backup."
            })
    void create(
            @Mixin Location location,
            @Mixin ClientOptions options,
            @Mixin OutputOptions output,
            @Option(names = "--full", description = "Share no data with earlier backups") boolean isFull) {
        try (BackupRepository repository = location.open();
                GrapeClient client = options.connect()) {
            Manifest manifest = BackupWriter.create(client, repository, isFull);
            Report report = Report.of(manifest, "complete");
            new ResultPrinter(spec, output).print(report::json, () -> Stream.of(report.line()));
        }
    }

    @Command(mixinStandardHelpOptions = true, description = "Lists the backups, oldest first.")
    void list(@Mixin Location location, @Mixin OutputOptions output) {
        try (BackupRepository repository = location.open()) {
            repository.requireExists();
            print(output, repository, inspect(repository, repository.list().complete(), "complete", _ -> {}));
        }
    }

    @Command(
            mixinStandardHelpOptions = true,
            description = "Verifies the checksum of every point. Exits with 1 if a backup is corrupt.")
    int verify(
            @Mixin Location location,
            @Mixin OutputOptions output,
            @Option(names = "--id", paramLabel = "ID", description = "Backup to verify. Default: all complete backups")
                    @Nullable
                    String id) {
        try (BackupRepository repository = location.open()) {
            Set<Manifest.Range> verified = new HashSet<>();
            List<Report> reports = inspect(
                    repository, repository.select(id), "verified", manifest -> repository.verify(manifest, verified));
            print(output, repository, reports);
            return reports.stream().noneMatch(Report::hasProblem) ? ExitCode.OK : ExitCode.CHECK_FAILED;
        }
    }

    @Command(mixinStandardHelpOptions = true, description = "Deletes old backups and the data that only they use.")
    void prune(
            @Mixin Location location,
            @Mixin OutputOptions output,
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
            new ResultPrinter(spec, output)
                    .print(
                            () -> Trees.object()
                                    .put("freedBytes", result.freedBytes())
                                    .set("deleted", Trees.array(result.deleted(), Trees::scalar))
                                    .set("blockedBy", Trees.array(result.blockedBy(), Trees::scalar)),
                            () -> Stream.concat(
                                    result.deleted().stream().map(id -> "Deleted " + id), Stream.of(outcome)));
        }
    }

    @Command(
            mixinStandardHelpOptions = true,
            description = {
                "Restores collections into a running cluster of any size.",
                "They receive their names only when all are complete."
            })
    void restore(
            @Mixin Location location,
            @Mixin ClientOptions options,
            @Mixin OutputOptions output,
            @Option(
                            names = "--id",
                            paramLabel = "ID",
                            description = "Backup to restore. Default: the latest complete one")
                    @Nullable
                    String id,
            @Option(
                            names = "--collection",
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
                    boolean mayOverwrite) {
        location.rules().requires("--as", "--collection");
        try (BackupRepository repository = location.open()) {
            Manifest manifest = id == null
                    ? repository.latest()
                    : repository.manifest(repository.select(id).getLast());
            List<Manifest.Entry> entries =
                    collection == null ? manifest.collections() : List.of(manifest.select(collection, newName));
            try (GrapeClient client = options.connect()) {
                new Restorer(client, repository, mayOverwrite).restore(entries);
            }
            new ResultPrinter(spec, output)
                    .print(
                            () -> Trees.object().put("id", manifest.id()).set("collections", collectionsJson(entries)),
                            () -> Stream.of("Restored " + summarize(entries) + " from backup " + manifest.id()));
        }
    }

    private static List<Report> inspect(
            BackupRepository repository, List<String> ids, String state, Consumer<Manifest> check) {
        List<Report> reports = new ArrayList<>();
        for (String id : ids) {
            try {
                Manifest manifest = repository.manifest(id);
                check.accept(manifest);
                reports.add(Report.of(manifest, state));
            } catch (GrapeException failure) {
                if (failure.code() != ErrorCode.DATA_CORRUPT) {
                    throw failure;
                }
                reports.add(Report.ofProblem(id, "corrupt", String.valueOf(failure.getMessage())));
            }
        }
        return reports;
    }

    private void print(OutputOptions output, BackupRepository repository, List<Report> complete) {
        List<Report> all = new ArrayList<>(complete);
        repository
                .list()
                .incomplete()
                .forEach(id ->
                        all.add(Report.ofProblem(id, "incomplete", "running or interrupted; cannot be restored")));
        all.sort(Comparator.comparing(Report::id));
        new ResultPrinter(spec, output)
                .print(
                        () -> Trees.array(all, Report::json),
                        () -> all.isEmpty()
                                ? Stream.of("No backups")
                                : all.stream().map(Report::line));
    }

    private static JsonNode collectionsJson(List<Manifest.Entry> entries) {
        return Trees.array(
                entries,
                entry -> Trees.object().put("name", entry.definition().name()).put("points", entry.points()));
    }

    private static String summarize(List<Manifest.Entry> entries) {
        return String.format(
                Locale.ROOT,
                "%d collection%s, %,d points",
                entries.size(),
                entries.size() == 1 ? "" : "s",
                entries.stream().mapToLong(Manifest.Entry::points).sum());
    }
}
