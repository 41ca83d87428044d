package io.grape.gateway;

import org.junit.jupiter.api.Tag;

/** The attacks with a token. */
@Tag("extended")
class TokenShardKeyIsolationTest extends ShardKeyIsolationTest {
    @Override
    String credential(TestCluster secured) {
        return TestCluster.token("""
                {'access': [{'collection': 'alone', 'access': 'rw', 'shard_keys': ['ann']},
                  {'collection': 'shared', 'access': 'rw', 'shard_keys': ['ann']},
                  {'collection': 'plain', 'access': 'rw', 'shard_keys': ['ann']}]}""");
    }
}
