package io.grape.cli;

import io.grape.cli.log.LogConfigurator;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.node.RuntimeCheck;
import io.grape.node.WipedFounderCheck;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.file.IoErrors;
import io.grape.raft.core.BootstrapPolicy;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ServiceLoader;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.Spec;

/**
 * Entry point of the {@code grape} command. Parses arguments, runs the subcommand and maps failures to an
 * {@link ExitCode}.
 */
@Command(
        name = "grape",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class,
        description = "A replicated, sharded vector database.",
        subcommands = {
            ServeCommand.class,
            DemoCommand.class,
            StatusCommand.class,
            TopCommand.class,
            ClusterCommand.class,
            CollectionCommand.class,
            NodeCommand.class,
            CollectionsCommand.class,
            IngestCommand.class,
            ExportCommand.class,
            MigrateCommand.class,
            PurgeCommand.class,
            RebalanceCommand.class,
            SearchCommand.class,
            QueryCommand.class,
            GetCommand.class,
            UpsertCommand.class,
            UpdateCommand.class,
            DeleteCommand.class,
            JournalCommand.class,
            CheckpointCommand.class,
            BackupCommand.class,
            RecoverCommand.class,
            KeysCommand.class,
            CertsCommand.class,
            DriverCommand.class,
            AotCacheCommand.class,
            CompletionCommand.class,
            HelpCommand.class
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            " 0:Success",
            " 1:A check failed, or a requested item was not found",
            " 2:Invalid command-line arguments",
            " 3:The cluster rejected the request",
            "69:Cluster unavailable, or JDK 25 not found",
            "70:Internal error",
            "74:I/O error (disk, file, port or media driver)",
            "78:Invalid configuration or incompatible data directory"
        })
public final class GrapeCli implements Runnable {

    @Spec
    @SuppressWarnings("NullAway.Init") // injected by picocli
    private CommandSpec spec;

    /** Runs a command and exits the JVM with its exit code. */
    public static void main(String... args) {
        PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        try {
            RuntimeCheck.run();
        } catch (GrapeException ex) {
            System.exit(reportError(ex, err));
        }
        System.exit(run(out, err, GrapeCli::executeAsProcess, args));
    }

    /** Runs one command and returns its exit code. */
    public static int run(PrintWriter out, PrintWriter err, String... args) {
        return run(out, err, new RunLast(), args);
    }

    private static int run(PrintWriter out, PrintWriter err, IExecutionStrategy execution, String... args) {
        if (isPlainServe(args)) {
            return serve(Path.of(args[2]), out, err);
        }
        CommandLine root = args.length == 0 ? allCommands() : commandsFor(args[0]);
        complete(root);
        return root.setOut(out)
                .setErr(err)
                .setExecutionStrategy(execution)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setUsageHelpAutoWidth(true)
                .setExecutionExceptionHandler((failure, command, parsed) -> reportError(failure, command.getErr()))
                .execute(args);
    }

    /** Only a command that has the JVM to itself may change the log levels. */
    private static int executeAsProcess(ParseResult parsed) {
        if (parsed.asCommandLineList().getLast().getCommandSpec().findOption("--endpoints") != null) {
            LogConfigurator.omitTransportWarnings();
        }
        return new RunLast().execute(parsed);
    }

    private static void complete(CommandLine command) {
        CommandSpec spec = command.getCommandSpec().versionProvider(new VersionProvider());
        if (spec.qualifiedName().matches("grape (collection .*|purge)")
                && spec.findOption(PositionalCollection.OPTION) != null) {
            spec.preprocessor(new PositionalCollection());
        }
        command.getSubcommands().values().forEach(GrapeCli::complete);
    }

    /**
     * Returns whether the arguments are exactly {@code serve --config FILE}. That form bypasses picocli to reduce
     * startup time.
     */
    private static boolean isPlainServe(String... args) {
        return args.length == 3
                && args[0].equals(ServeCommand.NAME)
                && args[1].equals("--config")
                && !args[2].startsWith("-");
    }

    private static int serve(Path configuration, PrintWriter out, PrintWriter err) {
        try {
            NodeConfig config = NodeConfigFile.load(configuration, System.getenv());
            WipedFounderCheck.run(config);
            return NodeRunner.run(config, BootstrapPolicy.ALL_MEMBERS, out, () -> {});
        } catch (Exception ex) {
            return reportError(ex, err);
        }
    }

    /** Returns the full command tree, including the commands of every {@link CommandProvider} on the class path. */
    public static CommandLine allCommands() {
        CommandLine root = new CommandLine(new GrapeCli());
        for (CommandProvider provider : ServiceLoader.load(CommandProvider.class)) {
            provider.commands().forEach(root::addSubcommand);
        }
        HelpExamples.addTo(root);
        return root;
    }

    /** Returns a tree with only the named command if possible, because building all of them delays every start. */
    private static CommandLine commandsFor(String name) {
        for (Class<?> command : GrapeCli.class.getAnnotation(Command.class).subcommands()) {
            if (command.getAnnotation(Command.class).name().equals(name)
                    && command != CompletionCommand.class
                    && command != HelpCommand.class) {
                CommandLine root = new CommandLine(CommandSpec.create().name("grape")).addSubcommand(command);
                HelpExamples.addTo(root);
                return root;
            }
        }
        return allCommands();
    }

    /** Reports a usage error. Called when no subcommand is given. */
    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing command");
    }

    private static int reportError(Exception failure, PrintWriter err) {
        return switch (failure) {
            case ArgumentException invalid -> {
                err.println("grape: " + invalid.getMessage());
                yield ExitCode.USAGE;
            }
            case GrapeException rejection -> {
                err.println("grape: " + rejection.code() + ": " + rejection.getMessage());
                if (rejection.code() == ErrorCode.INTERNAL && rejection.getCause() != null) {
                    logFailure(rejection);
                }
                yield ExitCode.of(rejection.code());
            }
            case IOException fault -> {
                err.println("grape: " + ErrorCode.IO_FAILURE + ": " + describe(fault));
                yield ExitCode.FAULT;
            }
            default -> {
                err.println("grape: " + ErrorCode.INTERNAL
                        + ": unexpected error; please report this bug and include the stack trace below");
                logFailure(failure);
                yield ExitCode.INTERNAL_ERROR;
            }
        };
    }

    /** The logger is not a constant, because it needs modules that {@link RuntimeCheck} must check first. */
    private static void logFailure(Exception failure) {
        LoggerFactory.getLogger(GrapeCli.class).error("Command failed", failure);
    }

    /** Describes an I/O error, adding the reason for exceptions whose message is only a file name. */
    private static String describe(IOException fault) {
        return (fault instanceof FileSystemException located ? located.getFile() + ": " : "") + IoErrors.reason(fault);
    }
}
