package io.grape.cli.progress;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class ProgressLineTest {
    private static final long SECOND_NS = 1_000_000_000L;

    @Test
    void fileThatIsReadButNotYetWrittenIsNotShownAsComplete() {
        StringWriter text = new StringWriter();
        ProgressLine bar = new ProgressLine(new PrintWriter(text), true, 0);
        bar.update(SECOND_NS, 1, 0, 0);
        assertThat(text.toString()).isEmpty();
        bar.update(SECOND_NS + 1, 1, 3, 0);
        bar.onNote("note");
        bar.finish();
        assertThat(text.toString())
                .contains("100.0 %  3 points")
                .endsWith(System.lineSeparator() + "note" + System.lineSeparator());
    }

    @Test
    void progressShowsRateAndTimeRemaining() {
        StringWriter text = new StringWriter();
        ProgressLine bar = new ProgressLine(new PrintWriter(text), true, 0);
        bar.update(0, 0, 0, 0);
        bar.update(10 * SECOND_NS, 0.25, 5_000, 3);
        bar.finish();
        assertThat(text.toString())
                .contains("[########......................]  25.0 %  5,000 points  500/s  0:30 left  3 rejected")
                .endsWith(System.lineSeparator());
        ProgressLine plain = new ProgressLine(new PrintWriter(text), false, 0);
        text.getBuffer().setLength(0);
        plain.update(SECOND_NS, 0.5, 1, 0);
        assertThat(text.toString()).isEmpty();
        plain.update(20_000 * SECOND_NS, 0.75, 20_000, 0);
        plain.finish();
        assertThat(text.toString()).contains("75.0 %").contains("5:33:20 left").doesNotContain("\r[");
    }
}
