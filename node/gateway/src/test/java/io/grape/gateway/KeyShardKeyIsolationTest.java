package io.grape.gateway;

import org.junit.jupiter.api.Tag;

/** The attacks with an API key that has one shard key of every collection. */
@Tag("extended")
class KeyShardKeyIsolationTest extends ShardKeyIsolationTest {
    @Override
    String credential(TestCluster secured) {
        return secured.annsKey();
    }
}
