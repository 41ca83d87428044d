package io.grape.store.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.Role;
import io.grape.common.security.Principal;
import io.grape.common.security.Token;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeyScopes;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.Sharding;
import io.grape.model.update.Update;
import io.grape.shards.ShardHash;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What can change between the authorization of a request's header and that of its body. */
class ShardKeyAccessTest {
    private static final ShardKey ANN = ShardKey.of("ann");
    private static final CollectionDescriptor RENAMED = new CollectionDescriptor(new CollectionDefinition(
            ShardHash.BY_KEY_FLAG | 1,
            "renamed",
            List.of(),
            CollectionSchema.of(1, Metric.DOT).sharding(Sharding.BY_KEY),
            0));

    @Test
    void callerWhoseSessionHasClosedHasNoKey() {
        assertHasNoKey(Principal.UNKNOWN);
    }

    @Test
    void tokenHasNoKeyOfACollectionThatHasLostItsName() {
        var token =
                new Token(Map.of("films", Token.Grant.POINTS), Map.of("films", ShardKeyScopes.of(List.of(ANN))), 0, 0);

        assertHasNoKey(new Principal("jwt", Role.WRITE, List.of("films"), null, token));
    }

    private static void assertHasNoKey(Principal caller) {
        assertThat(ShardKeyAccess.authorizeStages(caller, RENAMED, List.of())).isEmpty();
        assertThatThrownBy(() -> ShardKeyAccess.authorizeUpdates(
                        caller, RENAMED, List.of(Update.KeyChange.DELETE.shardKey(ANN))))
                .hasMessageContaining("does not permit the shard key");
    }
}
