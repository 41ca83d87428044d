import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.model.embedding.EmbeddingModel;
import dev.langchain4j.model.embedding.onnx.allminilml6v2.AllMiniLmL6V2EmbeddingModel;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * Embeds the lines of a file with all-MiniLM-L6-v2. Usage: {@code EmbedGlosses GLOSSES OUT ROWS}.
 *
 * <p>Appends 384-dimensional little-endian float32 vectors to OUT until it contains ROWS vectors, resuming any
 * earlier run.
 *
 * <p>{@code grape convert glosses} runs this class from source to keep its 200 MB of dependencies out of the build.
 */
final class EmbedGlosses {
    private static final int DIMENSION = 384;
    private static final int BATCH = 256;

    private EmbedGlosses() {}

    public static void main(String[] arguments) throws Exception {
        List<String> glosses = Files.readAllLines(Path.of(arguments[0]));
        Path out = Path.of(arguments[1]);
        int rows = Math.min(Integer.parseInt(arguments[2]), glosses.size());
        EmbeddingModel model = new AllMiniLmL6V2EmbeddingModel();
        try (FileChannel file = FileChannel.open(out, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            int row = (int) (file.size() / (DIMENSION * Float.BYTES));
            file.position((long) row * DIMENSION * Float.BYTES);
            long startNs = System.nanoTime();
            int first = row;
            while (row < rows) {
                int end = Math.min(rows, row + BATCH);
                append(file, model, glosses.subList(row, end));
                row = end;
                double seconds = (System.nanoTime() - startNs) / 1e9;
                System.out.printf("%d of %d rows, %.0f rows/s%n", row, rows, (row - first) / seconds);
            }
        }
        // The tokenizer starts non-daemon threads.
        System.exit(0);
    }

    private static void append(FileChannel file, EmbeddingModel model, List<String> texts) throws Exception {
        List<TextSegment> segments = texts.stream().map(TextSegment::from).toList();
        ByteBuffer bytes =
                ByteBuffer.allocate(texts.size() * DIMENSION * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        model.embedAll(segments).content().forEach(embedding -> {
            for (float component : embedding.vector()) {
                bytes.putFloat(component);
            }
        });
        bytes.flip();
        while (bytes.hasRemaining()) {
            file.write(bytes);
        }
    }
}
