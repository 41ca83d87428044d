package io.grape.cli;

import io.grape.codecs.GrapeException;
import io.grape.codecs.Role;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import io.grape.common.security.ShardKeyScope;
import io.grape.model.json.ShardKeyCodec;
import io.grape.model.json.Trees;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeyScopes;
import io.grape.server.security.ApiKey;
import io.grape.server.security.KeyFile;
import io.grape.server.security.SigningSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code grape keys}: manages the API key file configured by {@code security.keys-file}. */
@Command(
        name = "keys",
        description = {
            "Manages client API keys.",
            "Keys are stored in the file configured by security.keys-file; copy it to every node. "
                    + "A running node reloads the file within two seconds of a change."
        },
        footer = {
            "  grape keys add reporting --role read --file keys.yaml",
            "  grape keys add shop --role write --collections products,orders --file keys.yaml",
            "  grape keys add acme --role write --collections handbook --shard-key acme --file keys.yaml",
            "  GRAPE_API_KEY=grape_reporting_... grape search --collection words --id 17",
            "  grape keys remove reporting --file keys.yaml"
        })
final class KeysCommand extends BaseCommand implements Runnable {
    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing subcommand: add, list, remove or secret");
    }

    @Command(
            description = "Generates an API key and prints it. Only a hash is stored, so it cannot be shown again.",
            footer = "  grape keys add reader --role read --file keys.yaml > reader.key")
    int add(
            @Parameters(paramLabel = "NAME", description = "Key name: 1 to 32 characters from a-z, 0-9 and -")
                    String name,
            @Option(
                            names = "--role",
                            required = true,
                            description = "Role to grant: read, write, admin, backup, join or metrics")
                    Role role,
            @Option(
                            names = "--collections",
                            split = ",",
                            paramLabel = "NAME",
                            description =
                                    "Limit the key to these collections; a trailing * matches any suffix (default: no limit)")
                    @Nullable
                    List<String> collections,
            @Option(
                            names = "--shard-key",
                            paramLabel = "KEY",
                            description = "Limit the key to the points of this shard key; may be repeated. "
                                    + "7 is a number, and '\"7\"' is a string (default: no limit)")
                    @Nullable
                    List<ShardKey> shardKeys,
            @Option(
                            names = "--file",
                            required = true,
                            paramLabel = "FILE",
                            description = "API key file; created if it does not exist")
                    Path file)
            throws IOException {
        List<ApiKey> keys = new ArrayList<>(Files.exists(file) ? KeyFile.read(file) : List.of());
        if (!ApiKey.isValidName(name)) {
            throw new ParameterException(
                    spec.commandLine(), "Invalid key name '" + name + "': use 1 to 32 characters from a-z, 0-9 and -");
        }
        if (keys.stream().anyMatch(key -> key.name().equals(name))) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "key '" + name + "' already exists in " + file + "; remove it first or choose another name");
        }
        ApiKey.Generated generated =
                ApiKey.generate(name, role, collections == null ? Principal.UNSCOPED : collections, new SecureRandom());
        keys.add(shardKeys == null ? generated.key() : generated.key().limitedTo(shardKeys));
        KeyFile.write(file, keys, Files.exists(file) ? KeyFile.readSecret(file) : null);
        out().println(generated.token());
        return ExitCode.OK;
    }

    @Command(
            description = "Lists key names, roles, collections and shard keys.",
            footer = "  grape keys list --file keys.yaml --json")
    int list(
            @Option(names = "--file", required = true, paramLabel = "FILE", description = "API key file") Path file,
            @Mixin ResultPrinter printer) {
        List<ApiKey> keys = KeyFile.read(file);
        printer.print(
                () -> Trees.array(keys, KeysCommand::json), () -> keys.stream().map(KeysCommand::line));
        return ExitCode.OK;
    }

    private static JsonNode json(ApiKey key) {
        ObjectNode json = Trees.object().put("name", key.name()).set("role", Trees.scalar(key.role()));
        ShardKeyScope shardKeys = key.shardKeys();
        if (shardKeys != null) {
            json.set("shardKeys", Trees.array(ShardKeyScopes.keysOf(shardKeys), ShardKeyCodec::encodeKey));
        }
        return key.principal().isScoped()
                ? json.set("collections", Trees.array(key.collections(), Trees::scalar))
                : json;
    }

    private static String line(ApiKey key) {
        String role = key.role().name().toLowerCase(Locale.ROOT);
        ShardKeyScope shardKeys = key.shardKeys();
        String scope =
                String.join(",", key.collections()) + (shardKeys == null ? "" : " shard keys " + shardKeys.names());
        return String.format(Locale.ROOT, "%-32s %-6s %s", key.name(), role, scope);
    }

    @Command(
            description = "Revokes a key. Sessions that use it are closed within two seconds.",
            footer = "  grape keys remove reader --file keys.yaml")
    int remove(
            @Parameters(paramLabel = "NAME", description = "Key name") String name,
            @Option(names = "--file", required = true, paramLabel = "FILE", description = "API key file") Path file)
            throws IOException {
        List<ApiKey> keys = new ArrayList<>(KeyFile.read(file));
        if (!keys.removeIf(key -> key.name().equals(name))) {
            err().println("grape: key '" + name + "' not found in " + file);
            return ExitCode.CHECK_FAILED;
        }
        KeyFile.write(file, keys, KeyFile.readSecret(file));
        out().println("Removed key " + name + ". A node accepts it until its own copy of the file lacks it.");
        return ExitCode.OK;
    }

    @Command(
            description =
                    "Prints the secret with which applications sign JSON Web Tokens, and first creates it if the file has none.",
            footer = "  grape keys secret --file keys.yaml > jwt.secret")
    int secret(
            @Option(names = "--file", required = true, paramLabel = "FILE", description = "API key file") Path file,
            @Option(names = "--remove", description = "Remove the secret instead, which revokes all tokens")
                    boolean removes)
            throws IOException {
        SigningSecret secret = KeyFile.readSecret(file);
        if (removes || secret == null) {
            secret = removes ? null : SigningSecret.generate(new SecureRandom());
            KeyFile.write(file, KeyFile.read(file), secret);
        }
        out().println(secret == null ? "Removed the secret" : secret.reveal());
        return ExitCode.OK;
    }
}
