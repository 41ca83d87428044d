package io.grape.cli;

import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code grape collection}: creates, inspects, renames and drops collections. */
@Command(
        name = "collection",
        subcommands = {
            CreateCommand.class,
            AlterCommand.class,
            CopyCommand.class,
            HistoryCommand.class,
            RewindCommand.class,
            AliasCommand.class,
            ShardKeysCommand.class,
            CompactCommand.class,
            CountCommand.class,
            FacetCommand.class,
            ScrollCommand.class,
            ChangesCommand.class,
            RecallCommand.class
        },
        description = "Creates, inspects, alters and drops collections.",
        footer = {
            "  grape collection create -c words --dimension 100 --metric cosine",
            "  grape collection list --json",
            "  grape collection drop -c words --yes"
        })
final class CollectionCommand extends BaseCommand implements Runnable {
    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "Missing subcommand: " + String.join(", ", spec.subcommands().keySet()));
    }

    @Command(description = "Lists all collections.", footer = "  grape collection list --json")
    void list(
            @Option(
                            names = "--dropped",
                            description = "List the dropped collections that can be brought back, latest first")
                    boolean listsDropped,
            @Mixin ClientOptions options,
            @Mixin ResultPrinter printer) {
        try (GrapeClient client = options.connect()) {
            CollectionReport.list(printer, listsDropped ? client.listDroppedCollections() : client.listCollections());
        }
    }

    @Command(
            description = "Shows a collection's schema, aliases, point count and indexing backlog.",
            footer = "  grape collection describe -c words")
    void describe(@Mixin NameOption collection, @Mixin ClientOptions options, @Mixin ResultPrinter printer) {
        show(options, printer, client -> client.fixedCollection(collection.name).info());
    }

    @Command(description = "Renames a collection.", footer = "  grape collection rename -c words vocabulary")
    void rename(
            @Mixin NameOption collection,
            @Parameters(paramLabel = "NEW", description = "New name: 1 to 255 characters") String newName,
            @Mixin ClientOptions options,
            @Mixin ResultPrinter printer) {
        show(options, printer, client -> client.fixedCollection(collection.name).rename(newName));
    }

    @Command(
            description = "Drops a collection. 'undrop' can bring it back, by default for 24 hours.",
            footer = "  grape collection drop -c words --yes")
    void drop(
            @Mixin NameOption collection,
            @Option(names = "--yes", required = true, description = "Confirm the drop") boolean confirmed,
            @Option(names = "--permanent", description = "Delete the points at once, which cannot be undone")
                    boolean isPermanent,
            @Mixin ClientOptions options) {
        if (!confirmed) {
            throw new ParameterException(
                    spec.commandLine(), "Dropping a collection takes it out of service; pass --yes to confirm");
        }
        try (GrapeClient client = options.connect()) {
            if (isPermanent) {
                client.dropCollectionPermanently(collection.name);
            } else {
                client.dropCollection(collection.name);
            }
        }
        out().println("Dropped collection " + collection.name);
    }

    @Command(
            description = "Brings back the latest dropped collection of a name.",
            footer = "  grape collection undrop -c words --as old-words")
    void undrop(
            @Mixin NameOption collection,
            @Option(names = "--as", paramLabel = "NEW", description = "Use this name, without the former aliases")
                    @Nullable
                    String newName,
            @Mixin ClientOptions options,
            @Mixin ResultPrinter printer) {
        show(
                options,
                printer,
                client -> client.undropCollection(collection.name, Objects.requireNonNullElse(newName, collection.name))
                        .info());
    }

    /** Runs a request and prints the collection that it returns. */
    private static void show(
            ClientOptions options, ResultPrinter printer, Function<GrapeClient, CollectionInfo> request) {
        try (GrapeClient client = options.connect()) {
            CollectionReport.describe(printer, request.apply(client));
        }
    }

    /** The collection of a subcommand that is a method. */
    static final class NameOption {
        @Option(
                names = {"-c", "--collection"},
                required = true,
                paramLabel = "NAME",
                description = "Collection name")
        String name = "";
    }
}
