package io.grape.cli;

import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Usage examples for commands that do not declare their own. A test checks that every command has examples and that
 * they parse.
 */
final class HelpExamples {
    private static final Map<String, List<String>> BY_COMMAND = Map.ofEntries(
            Map.entry("grape", List.of("grape serve", "grape status --help", "grape demo --nodes 3")),
            Map.entry(
                    "grape serve",
                    List.of(
                            "grape serve --data /var/lib/grape",
                            "grape serve --config node.yaml",
                            "grape serve --config secure.yaml --join 10.0.0.1:9410")),
            Map.entry("grape demo", List.of("grape demo", "grape demo --nodes 5 --keep --no-prompt")),
            Map.entry("grape collections", List.of("grape collections --json")),
            Map.entry("grape cluster start", List.of("grape cluster start --nodes 3")),
            Map.entry("grape cluster stop", List.of("grape cluster stop")),
            Map.entry("grape cluster status", List.of("grape cluster status --json")),
            Map.entry("grape node", List.of("grape node list", "grape node add 4 10.0.0.4:9410")),
            Map.entry("grape node add", List.of("grape node add 4 10.0.0.4:9410 --endpoints 10.0.0.1:9410")),
            Map.entry("grape node remove", List.of("grape node remove 4")),
            Map.entry("grape node drain", List.of("grape node drain 4", "grape node drain 4 --cancel")),
            Map.entry("grape node replace", List.of("grape node replace 3 5")),
            Map.entry("grape node move-replica", List.of("grape node move-replica 2 1 4")),
            Map.entry("grape node list", List.of("grape node list --endpoints 10.0.0.1:9410")),
            Map.entry("grape rebalance", List.of("grape rebalance status", "grape rebalance move --shard 17 --to 2")),
            Map.entry("grape rebalance plan", List.of("grape rebalance plan --json")),
            Map.entry("grape rebalance run", List.of("grape rebalance run")),
            Map.entry("grape rebalance pause", List.of("grape rebalance pause")),
            Map.entry("grape rebalance resume", List.of("grape rebalance resume")),
            Map.entry("grape rebalance status", List.of("grape rebalance status")),
            Map.entry("grape rebalance move", List.of("grape rebalance move --shard 17 --to 2")),
            Map.entry("grape rebalance abort", List.of("grape rebalance abort --shard 17")),
            Map.entry("grape journal", List.of("grape journal inspect /var/lib/grape")),
            Map.entry("grape journal inspect", List.of("grape journal inspect /var/lib/grape")),
            Map.entry("grape journal verify", List.of("grape journal verify /var/lib/grape")),
            Map.entry("grape checkpoint", List.of("grape checkpoint verify /var/lib/grape")),
            Map.entry("grape checkpoint verify", List.of("grape checkpoint verify /var/lib/grape")),
            Map.entry("grape backup", List.of("grape backup create /backup/grape")),
            Map.entry(
                    "grape backup create",
                    List.of("grape backup create /backup/grape", "grape backup create s3://my-bucket/grape")),
            Map.entry("grape backup list", List.of("grape backup list /backup/grape --json")),
            Map.entry("grape backup verify", List.of("grape backup verify /backup/grape")),
            Map.entry("grape backup prune", List.of("grape backup prune /backup/grape --keep 7")),
            Map.entry(
                    "grape backup restore",
                    List.of(
                            "grape backup restore /backup/grape",
                            "grape backup restore /backup/grape --collection films --as old-films")),
            Map.entry(
                    "grape recover",
                    List.of(
                            "grape recover grape-data --data grape-data.recovered",
                            "grape recover /var/lib/grape.old --data /var/lib/grape --node 1")),
            Map.entry("grape keys add", List.of("grape keys add reader --role read --file keys.yaml > reader.key")),
            Map.entry("grape keys list", List.of("grape keys list --file keys.yaml --json")),
            Map.entry("grape keys remove", List.of("grape keys remove reader --file keys.yaml")),
            Map.entry("grape convert", List.of("grape convert words words.json words.gvec --limit 20000")),
            Map.entry("grape convert words", List.of("grape convert words words.json words.gvec --limit 20000")),
            Map.entry("grape convert images", List.of("grape convert images images.idx3 labels.idx1 images.gvec")),
            Map.entry("grape simulate", List.of("grape simulate --seeds 100", "grape simulate --seed 42")),
            Map.entry("grape chaos", List.of("grape chaos --seed 7 --minutes 5")),
            Map.entry("grape bench", List.of("grape bench all --quick", "grape bench vectors --svg charts")),
            Map.entry("grape bench micro", List.of("grape bench micro Router Codec --quick")),
            Map.entry(
                    "grape bench streaming",
                    List.of("grape bench streaming --quick", "grape bench streaming --systems grape,redis")),
            Map.entry("grape bench bm25", List.of("grape bench bm25 --texts 200000")),
            Map.entry("grape bench filtered", List.of("grape bench filtered --set glove-100,minilm-384")),
            Map.entry("grape bench isolation", List.of("grape bench isolation --quick", "grape bench isolation")),
            Map.entry("grape bench compare", List.of("grape bench compare old.json new.json --fail-over 1.2")),
            Map.entry("grape bench capacity", List.of("grape bench capacity --dimension 96 --minutes 45")),
            Map.entry("grape bench ingest", List.of("grape bench ingest --points 330000 --rounds 3")),
            Map.entry("grape bench soak", List.of("grape bench soak --minutes 20 --svg charts")),
            Map.entry("grape bench all", List.of("grape bench all --quick")),
            Map.entry("grape bench failover", List.of("grape bench failover --times 20")),
            Map.entry("grape bench scale-out", List.of("grape bench scale-out --points 60000 --searches 100")),
            Map.entry("grape bench search-cost", List.of("grape bench search-cost --nodes 1,3")),
            Map.entry("grape bench balance", List.of("grape bench balance --nodes 3")),
            Map.entry("grape bench memory", List.of("grape bench memory --minutes 10")),
            Map.entry("grape bench system", List.of("grape bench system --no-peers --quick")),
            Map.entry("grape bench stores", List.of("grape bench stores --no-peers --quick")),
            Map.entry("grape bench embed", List.of("grape bench embed --rows 1000")),
            Map.entry("grape bench queries", List.of("grape bench queries --quick", "grape bench queries")),
            Map.entry("grape bench snapshot-install", List.of("grape bench snapshot-install --size-mib 64 --rate 200")),
            Map.entry("grape bench replication", List.of("grape bench replication --no-peers --quick")),
            Map.entry("grape bench vectors", List.of("grape bench vectors --quick")));

    private HelpExamples() {}

    /** Adds examples to the help of a command and, recursively, its subcommands. Existing footers are kept. */
    static void addTo(CommandLine command) {
        UsageMessageSpec usage = command.getCommandSpec().usageMessage();
        List<String> lines = BY_COMMAND.get(command.getCommandSpec().qualifiedName());
        if (usage.footer().length == 0 && lines != null) {
            usage.footerHeading("%nExamples:%n");
            usage.footer(lines.stream().map(line -> "  " + line).toArray(String[]::new));
        }
        command.getSubcommands().values().forEach(HelpExamples::addTo);
    }
}
