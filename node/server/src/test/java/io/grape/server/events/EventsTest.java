package io.grape.server.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.store.events.StoreEvents;
import java.nio.file.Path;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventsTest {
    @TempDir
    private Path directory;

    @Test
    void emittedEventsAppearInRecording() throws Exception {
        Path file = directory.resolve("recording.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("io.grape.Leadership");
            recording.enable("io.grape.SlowSync");
            recording.enable("io.grape.SlowRequest");
            recording.enable("io.grape.CheckpointStep");
            recording.enable("io.grape.Migration");
            recording.enable("io.grape.ShardDivergence");
            recording.start();
            Events.leadership(3, 7, 2, true);
            Events.journalSync(Events.SLOW_SYNC_NS - 1);
            Events.journalSync(30_000_000);
            Events.slowRequest("search", false, 150_000_000);
            Events.checkpointStep(1, "MANIFEST_DURABLE");
            StoreEvents.migrationStep(9, 17, "SEAL", 4711);
            StoreEvents.shardDivergence(2, 5, 99);
            recording.stop();
            recording.dump(file);
        }
        List<RecordedEvent> events = RecordingFile.readAllEvents(file).stream()
                .filter(event -> event.getEventType().getName().startsWith("io.grape."))
                .toList();
        assertThat(events).hasSize(6);
        assertThat(find(events, "io.grape.Leadership").getInt("leader")).isEqualTo(2);
        assertThat(find(events, "io.grape.SlowSync").getLong("latency")).isEqualTo(30_000_000);
        assertThat(find(events, "io.grape.SlowRequest").getString("kind")).isEqualTo("search");
        assertThat(find(events, "io.grape.CheckpointStep").getString("step")).isEqualTo("MANIFEST_DURABLE");
        assertThat(find(events, "io.grape.Migration").getString("step")).isEqualTo("SEAL");
        assertThat(find(events, "io.grape.Migration").getInt("shard")).isEqualTo(17);
        assertThat(find(events, "io.grape.ShardDivergence").getInt("shard")).isEqualTo(5);
    }

    private static RecordedEvent find(List<RecordedEvent> events, String name) {
        return events.stream()
                .filter(event -> event.getEventType().getName().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
