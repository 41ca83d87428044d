package io.grape.platform;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TokenBucketTest {
    @Test
    void repaysOverdraftAtConfiguredRate() {
        TokenBucket bucket = new TokenBucket(1_000, 100);
        assertThat(bucket.hasTokens(0)).isTrue();
        bucket.consume(150);
        assertThat(bucket.hasTokens(50_000_000)).isFalse();
        assertThat(bucket.hasTokens(51_000_000)).isTrue();
    }

    @Test
    void accumulatesAtMostOneBurst() {
        TokenBucket bucket = new TokenBucket(1_000, 100);
        assertThat(bucket.hasTokens(0)).isTrue();
        assertThat(bucket.hasTokens(900_000_000)).isTrue();
        bucket.consume(100);
        assertThat(bucket.hasTokens(900_000_000)).isFalse();
    }
}
