package io.grape.cli;

import io.grape.cli.log.ControlCharacters;
import io.grape.cli.log.LogConfigurator;
import io.grape.client.collection.Consistency;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.PointId;
import io.grape.model.key.ShardKey;
import io.grape.model.schema.Metric;
import io.grape.node.RuntimeCheck;
import io.grape.node.config.NodeConfig;
import io.grape.node.config.NodeConfigFile;
import io.grape.platform.file.IoErrors;
import io.grape.raft.core.BootstrapPolicy;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;

/**
 * Entry point of the {@code grape} command. Parses arguments, runs the subcommand and maps failures to an
 * {@link ExitCode}.
 */
@Command(
        name = "grape",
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
        },
        footer = {"  grape serve", "  grape help status", "  grape demo --nodes 3"})
public final class GrapeCli extends BaseCommand implements Runnable {

    /** Runs a command and exits the JVM with its exit code. */
    public static void main(String... args) {
        PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        try {
            RuntimeCheck.run();
            ArgumentEncoding.check(List.of(args));
        } catch (GrapeException | ArgumentException ex) {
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
        // The development commands print reports of several lines, and no users' text.
        boolean escapes = args.length > 0 && (ownCommand(args[0]).isPresent() || args[0].startsWith("@"));
        IParameterExceptionHandler usage = root.getParameterExceptionHandler();
        // picocli would take a name such as "-cut" for the option -c, even after an equals sign.
        root.setAllowOptionsAsOptionParameters(Arrays.stream(args).anyMatch(arg -> arg.startsWith("--collection=-")));
        return root.setOut(escapes ? new EscapingWriter(out) : out)
                .setErr(escapes ? new EscapingWriter(err) : err)
                .setParameterExceptionHandler(
                        (invalid, given) -> usage.handleParseException(escapeArguments(invalid, given), given))
                .setExecutionStrategy(execution)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setUsageHelpAutoWidth(true)
                .setExecutionExceptionHandler((failure, command, parsed) -> reportError(failure, command.getErr()))
                .execute(args);
    }

    /** A usage error quotes the argument. */
    private static ParameterException escapeArguments(ParameterException invalid, String[] args) {
        boolean isPlain = Arrays.stream(args).allMatch(argument -> argument.equals(ControlCharacters.escape(argument)));
        return isPlain
                ? invalid
                : new ParameterException(
                        invalid.getCommandLine(), ControlCharacters.escape(String.valueOf(invalid.getMessage())));
    }

    /** Only a command that has the JVM to itself may change the log levels. */
    private static int executeAsProcess(ParseResult parsed) {
        try {
            ArgumentEncoding.check(parsed.expandedArgs()); // those from a file, given as @FILE
        } catch (ArgumentException ex) {
            return reportError(ex, parsed.commandSpec().commandLine().getErr());
        }
        if (parsed.asCommandLineList().getLast().getCommandSpec().findOption("--endpoints") != null) {
            LogConfigurator.omitTransportWarnings();
        }
        return new RunLast().execute(parsed);
    }

    private static void complete(CommandLine command) {
        command.getCommandSpec().versionProvider(new VersionProvider());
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
            NodeRunner.checkFounder(config);
            return NodeRunner.run(config, BootstrapPolicy.ALL_MEMBERS, out, _ -> {});
        } catch (Exception ex) {
            return reportError(ex, err);
        }
    }

    /** Returns the full command tree, including the commands of every {@link CommandProvider} on the class path. */
    public static CommandLine allCommands() {
        CommandLine root = prepare(new CommandLine(new GrapeCli()));
        for (CommandProvider provider : ServiceLoader.load(CommandProvider.class)) {
            provider.commands().forEach(root::addSubcommand);
        }
        return root;
    }

    /** Returns a tree with only the named command if possible, because building all of them delays every start. */
    private static CommandLine commandsFor(String name) {
        Optional<Class<?>> command =
                ownCommand(name).filter(type -> type != CompletionCommand.class && type != HelpCommand.class);
        if (command.isEmpty()) {
            return allCommands();
        }
        return prepare(new CommandLine(CommandSpec.create().name("grape")).addSubcommand(command.get()));
    }

    /** Adds what all of Grape's own commands share: help, and the syntax of common types of argument. */
    private static CommandLine prepare(CommandLine root) {
        addHelp(root);
        return root.registerConverter(Assignment.class, Assignment::parse)
                .registerConverter(Consistency.class, Converters::consistency)
                .registerConverter(Metric.class, new MetricConverter())
                .registerConverter(PointId.class, Converters::pointId)
                .registerConverter(ShardKey.class, Converters::shardKey);
    }

    /** Adding picocli's own mixin at this point would shift the arguments of the commands that are methods. */
    private static void addHelp(CommandLine command) {
        OptionSpec.Builder help = OptionSpec.builder("-h", "--help").description("Show this help message and exit.");
        OptionSpec.Builder version =
                OptionSpec.builder("-V", "--version").description("Print version information and exit.");
        command.getCommandSpec().addOption(help.usageHelp(true).build());
        command.getCommandSpec().addOption(version.versionHelp(true).build());
        command.getCommandSpec().usageMessage().footerHeading("%nExamples:%n");
        command.getSubcommands().values().forEach(GrapeCli::addHelp);
    }

    private static Optional<Class<?>> ownCommand(String name) {
        return Arrays.stream(GrapeCli.class.getAnnotation(Command.class).subcommands())
                .filter(command -> command.getAnnotation(Command.class).name().equals(name))
                .findFirst();
    }

    /** Reports a usage error. Called when no subcommand is given. */
    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing command");
    }

    private static int reportError(Exception failure, PrintWriter output) {
        PrintWriter err = new EscapingWriter(output);
        return switch (failure) {
            case ArgumentException invalid -> {
                // An error in a filter points at its position on further lines. The text is the operator's own.
                ("grape: " + invalid.getMessage()).lines().forEach(err::println);
                yield ExitCode.USAGE;
            }
            case GrapeException rejection -> {
                String message = "grape: " + rejection.code() + ": " + rejection.getMessage();
                // Only the operator's own files are quoted with their line breaks.
                (rejection.code() == ErrorCode.INVALID_CONFIGURATION ? message.lines() : Stream.of(message))
                        .forEach(err::println);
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
