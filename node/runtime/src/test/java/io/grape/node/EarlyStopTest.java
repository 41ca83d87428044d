package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.durability.CollectionStores;
import io.grape.engine.StorageColumns;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.platform.JavaCommand;
import io.grape.store.capacity.NodeBudget;
import io.grape.store.capacity.WorkloadMonitor;
import io.grape.store.config.IndexSettings;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node that is stopped soon after startup may apply entries while the JVM is already shutting down. */
@Timeout(120)
@Tag("slow")
class EarlyStopTest {
    private static final String STORE_CREATED = "store created";
    private static final long BUDGET_BYTES = 64L << 20;

    @Test
    void firstStoreCanBeCreatedDuringJvmShutdown(@TempDir Path directory) throws IOException {
        Process process = new ProcessBuilder(
                        JavaCommand.of(Child.class.getName(), List.of("-Xmx128m", "-Dstores=" + directory)))
                .redirectErrorStream(true)
                .start();
        try (BufferedReader lines = process.inputReader()) {
            assertThat(lines.lines()).contains(STORE_CREATED);
        }
    }

    static final class Child {
        private Child() {}

        public static void main(String[] arguments) {
            CollectionStores stores = new CollectionStores(
                    Path.of(System.getProperty("stores")),
                    BUDGET_BYTES,
                    new NodeBudget(BUDGET_BYTES),
                    IndexSettings.defaults(),
                    new WorkloadMonitor());
            stores.start();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                stores.factoryFor(1)
                        .create(1, StorageColumns.columns(CollectionSchema.of(2, Metric.DOT)))
                        .close();
                System.out.println(STORE_CREATED);
            }));
        }
    }
}
