package io.grape.shards.migration.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.DestinationView;
import io.grape.shards.migration.DestinationView.Check;
import io.grape.shards.migration.ShardHolding;
import io.grape.shards.migration.SourceView;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ShardViewsTest {
    @Test
    void viewsAreReadBackAsTheyWereWritten() {
        Random random = new Random(11);
        for (int i = 0; i < 200; i++) {
            ShardViews views = arbitrary(random);
            byte[] bytes = views.encode();
            assertThat(bytes).hasSize(ShardViews.ENCODED_BYTES);
            UnsafeBuffer buffer = new UnsafeBuffer(bytes);
            assertThat(ShardViews.isReadable(buffer, 0, bytes.length)).isTrue();
            assertThat(ShardViews.decode(buffer, 0, bytes.length)).isEqualTo(views);
        }
    }

    @Test
    void whatAnotherVersionWroteIsNotRead() {
        byte[] bytes = arbitrary(new Random(1)).encode();
        UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        assertThat(ShardViews.isReadable(buffer, 0, bytes.length - 1)).isFalse();
        buffer.putInt(152, 3);
        assertThat(ShardViews.isReadable(buffer, 0, bytes.length)).isFalse();
        buffer.putInt(152, 0);
        buffer.putInt(0, 2);
        assertThat(ShardViews.isReadable(buffer, 0, bytes.length)).isFalse();
    }

    private static ShardViews arbitrary(Random random) {
        SourceView source = new SourceView(
                holding(random),
                random.nextBoolean(),
                new ContentDigest(random.nextLong(), random.nextLong(), random.nextLong()),
                random.nextBoolean());
        Check check = Check.values()[random.nextInt(3)];
        DestinationView destination = new DestinationView(holding(random), random.nextInt(), random.nextLong(), check);
        return new ShardViews(
                source, destination, new ChunkCursor(random.nextLong(), random.nextLong(), random.nextInt()));
    }

    private static ShardHolding holding(Random random) {
        return new ShardHolding(
                random.nextBoolean(),
                random.nextLong(),
                random.nextLong(),
                random.nextLong(),
                random.nextLong(),
                random.nextLong(),
                random.nextLong());
    }
}
