package io.grape.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.common.config.SettingValue;
import io.grape.common.config.Settings;
import io.grape.node.TestSettings;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class DeclaredSettingsTest {
    private static final Path BASE = Path.of("/base");

    static Stream<String> keysWithARange() {
        return ConfigKeys.ALL.stream()
                .filter(setting -> !setting.range().isEmpty())
                .map(SettingValue::key);
    }

    @Test
    void everyKeyHasItsOwnVariable() {
        assertThat(ConfigKeys.ALL)
                .extracting(setting -> ConfigKeys.variable(setting.key()))
                .doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @MethodSource("keysWithARange")
    void minimumIsAcceptedAndValuesOutsideTheRangeAreNot(String key) {
        SettingValue declared = ConfigKeys.get(key);
        int min = declared.setting().min();
        int max = declared.setting().max();

        assertThat(Settings.of(parse(key, min)))
                .filteredOn(setting -> setting.key().equals(key))
                .extracting(setting -> String.valueOf(YamlValues.toYaml(setting)))
                .containsExactly(Integer.toString(min));
        assertThatThrownBy(() -> parse(key, min - 1L)).hasMessageStartingWith(key + " must be " + declared.range());
        assertThatThrownBy(() -> parse(key, max + 1L)).hasMessageStartingWith(key);
    }

    @Test
    void configurationBuiltInCodeIsCheckedToo() {
        assertThatThrownBy(() -> NodeConfig.single(BASE, 9410).withIndex(TestSettings.index(true, 2000, 65)))
                .hasMessage("index.builders must be between 0 and 64, but is 65");
        assertThatThrownBy(() -> NodeConfig.single(BASE, 9410).withIndex(TestSettings.index(true, 255, 1)))
                .hasMessage("index.min-rows must be at least 256, but is 255");
    }

    @Test
    void joiningNodeReceivesExactlyTheCopiedAndAssignedKeys() {
        NodeConfig leader = NodeConfigFile.parse("limits: {drop-retention-s: 7, max-k: 5}", BASE);

        assertThat(JoinedConfig.format(leader, 4, leader.members())).isEqualTo("""
                node: {id: 4}
                clients: {expiry-ms: 3600000}
                cluster: {auto-partition: false, groups: 0, initial-groups: 1, members: [{id: 0, endpoint: 'localhost:9410'}], replace-after-s: 600, replicas: 3, shards: 1024}
                consistency-check: {interval-s: 3600}
                limits: {drop-retention-s: 7, max-clients: 4096, max-collections: 65534}
                raft: {election-timeout-ms: 400, heartbeat-ms: 50}
                rebalance: {automatic: true}
                """);
    }

    private static NodeConfig parse(String key, long value) {
        String yaml = "sync: {policy: async}";
        return NodeConfigFile.parse(yaml, BASE, Map.of(ConfigKeys.variable(key), Long.toString(value)));
    }
}
