package io.grape.shards.migration.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.DestinationView;
import io.grape.shards.migration.DestinationView.Verification;
import io.grape.shards.migration.ImportProgress;
import io.grape.shards.migration.ShardOwnershipState;
import io.grape.shards.migration.SourceView;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ShardViewsTest {
    @Test
    void viewsRoundTrip() {
        Random random = new Random(11);
        for (int i = 0; i < 200; i++) {
            ShardViews views = randomViews(random);
            byte[] bytes = views.encode();
            assertThat(bytes).hasSize(ShardViews.ENCODED_BYTES);
            UnsafeBuffer buffer = new UnsafeBuffer(bytes);
            assertThat(ShardViews.canDecode(buffer, 0, bytes.length)).isTrue();
            assertThat(ShardViews.decode(buffer, 0, bytes.length)).isEqualTo(views);
        }
    }

    @Test
    void importProgressRoundTrips() {
        for (var progress : List.of(new ImportProgress(false, true, 7), new ImportProgress(true, false, 0))) {
            ShardViews views = randomViews(new Random(3)).with(progress);
            UnsafeBuffer buffer = new UnsafeBuffer(views.encode());
            assertThat(ShardViews.canDecode(buffer, 0, buffer.capacity())).isTrue();
            assertThat(ShardViews.decode(buffer, 0, buffer.capacity())).isEqualTo(views);
        }
    }

    @Test
    void unsupportedFormatIsDetected() {
        byte[] bytes = randomViews(new Random(1)).encode();
        UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        assertThat(ShardViews.canDecode(buffer, 0, bytes.length - 1)).isFalse();
        buffer.putInt(148, 3);
        assertThat(ShardViews.canDecode(buffer, 0, bytes.length)).isFalse();
        buffer.putInt(148, 0);
        buffer.putInt(0, 1);
        assertThat(ShardViews.canDecode(buffer, 0, bytes.length)).isFalse();
        buffer.putInt(0, 3);
        assertThat(ShardViews.canDecode(buffer, 0, bytes.length)).isFalse();
    }

    @Test
    void layoutMatchesItsVersion() {
        ShardViews views = randomViews(new Random(2));
        UnsafeBuffer buffer = new UnsafeBuffer(views.encode());

        assertThat(buffer.getInt(0)).isEqualTo(4);
        assertThat(buffer.capacity()).isEqualTo(188);
        assertThat(buffer.getLong(8)).isEqualTo(views.source().ownership().exporting());
        assertThat(buffer.getLong(56)).isEqualTo(views.source().sealedDigest().rows());
        assertThat(buffer.getLong(88)).isEqualTo(views.destination().ownership().exporting());
        assertThat(buffer.getInt(136)).isEqualTo(views.destination().rounds());
        assertThat(buffer.getLong(140)).isEqualTo(views.destination().lastRoundRows());
        assertThat(buffer.getLong(152)).isEqualTo(views.cursor().stagedIndex());
    }

    private static ShardViews randomViews(Random random) {
        SourceView source = new SourceView(
                randomOwnership(random),
                new ContentDigest(random.nextLong(), random.nextLong(), random.nextLong()),
                random.nextBoolean());
        Verification verification = Verification.values()[random.nextInt(3)];
        DestinationView destination = new DestinationView(
                randomOwnership(random), random.nextInt(), random.nextLong(), verification, ImportProgress.NONE);
        return new ShardViews(
                source, destination, new ChunkCursor(random.nextLong(), random.nextLong(), random.nextInt()));
    }

    private static ShardOwnershipState randomOwnership(Random random) {
        return new ShardOwnershipState(
                random.nextBoolean(),
                random.nextLong(),
                random.nextLong(),
                random.nextLong(),
                random.nextLong(),
                random.nextLong(),
                random.nextLong());
    }
}
