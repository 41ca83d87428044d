import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;

/**
 * Prints the slowest test classes, the number of tests and the line coverage of a build, and exits with status 1 if a
 * test failed or the coverage is too low. JaCoCo's own check cannot count the tests of other modules.
 *
 * <p>The arguments are the root of the repository, the test level, and whether JaCoCo was skipped.
 */
public final class TestSummary {
    private static final int MIN_TOTAL_PERCENT = 80;
    private static final int MIN_MODULE_PERCENT = 85;
    private static final int SLOWEST_CLASSES = 20;

    private record TestClass(String name, double seconds, int tests, int failed, int skipped) {}

    private record Lines(long missed, long covered) {
        Lines plus(Lines other) {
            return new Lines(missed + other.missed, covered + other.covered);
        }

        double percent() {
            return 100.0 * covered / (missed + covered);
        }
    }

    public static void main(String[] arguments) throws Exception {
        Locale.setDefault(Locale.ROOT);
        Path root = Path.of(arguments[0]);
        boolean passed = reportTests(readTests(root));
        if (!Boolean.parseBoolean(arguments[2])) {
            Map<String, Lines> modules = readCoverage(root.resolve("target/coverage/jacoco.csv"));
            passed &= reportCoverage(modules, arguments[1].equals("extended"));
        }
        System.exit(passed ? 0 : 1);
    }

    private static boolean reportTests(List<TestClass> classes) {
        System.out.println("Slowest test classes:");
        classes.stream()
                .sorted(Comparator.comparingDouble(TestClass::seconds).reversed())
                .limit(SLOWEST_CLASSES)
                .forEach(type -> System.out.printf("%7.1f s  %s%n", type.seconds(), type.name()));
        classes.stream().filter(type -> type.failed() > 0).forEach(type -> System.out.println("Failed: " + type.name()));

        int failed = classes.stream().mapToInt(TestClass::failed).sum();
        int skipped = classes.stream().mapToInt(TestClass::skipped).sum();
        int passed = classes.stream().mapToInt(TestClass::tests).sum() - failed - skipped;
        System.out.printf("Tests: %,d passed, %,d failed, %,d skipped%n", passed, failed, skipped);
        return failed == 0 && passed > 0;
    }

    private static boolean reportCoverage(Map<String, Lines> modules, boolean extended) {
        Lines total = modules.values().stream().reduce(Lines::plus).orElseThrow();
        boolean passed = reportLines("Line coverage", total, MIN_TOTAL_PERCENT);
        if (extended) {
            for (Map.Entry<String, Lines> module : modules.entrySet()) {
                passed &= reportLines("  " + module.getKey(), module.getValue(), MIN_MODULE_PERCENT);
            }
        }
        if (!passed) {
            System.out.println("See target/coverage/index.html for the lines that no test covers.");
            if (extended) {
                System.out.println("The minimum includes the quick tests: run ./mvnw verify first, on the same code.");
            }
        }
        return passed;
    }

    private static boolean reportLines(String label, Lines lines, int minPercent) {
        boolean passed = lines.percent() >= minPercent;
        String verdict = passed ? "" : ", below the minimum of " + minPercent + "%";
        System.out.printf("%s: %.1f%%%s%n", label, lines.percent(), verdict);
        return passed;
    }

    /** Reads Surefire's reports. Those of the integrations belong to another build. */
    private static List<TestClass> readTests(Path root) throws Exception {
        String pattern = "(?!integrations/).*/target/surefire-reports/TEST-.*\\.xml";
        DocumentBuilder parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
        List<TestClass> classes = new ArrayList<>();
        try (Stream<Path> files = Files.find(
                root, 5, (file, attributes) -> root.relativize(file).toString().matches(pattern))) {
            for (Path file : files.toList()) {
                Element suite = parser.parse(file.toFile()).getDocumentElement();
                classes.add(new TestClass(
                        suite.getAttribute("name"),
                        Double.parseDouble(suite.getAttribute("time")),
                        count(suite, "testcase"),
                        count(suite, "failure") + count(suite, "error"),
                        count(suite, "skipped")));
            }
        }
        return classes;
    }

    private static int count(Element suite, String tag) {
        return suite.getElementsByTagName(tag).getLength();
    }

    /** Sums JaCoCo's report, which has a row per class, by module. */
    private static Map<String, Lines> readCoverage(Path report) throws IOException {
        List<String> rows = Files.readAllLines(report);
        List<String> header = List.of(rows.get(0).split(","));
        Map<String, Lines> modules = new TreeMap<>();
        for (String row : rows.subList(1, rows.size())) {
            String[] cells = row.split(",");
            String group = cells[header.indexOf("GROUP")];
            Lines lines = new Lines(
                    Long.parseLong(cells[header.indexOf("LINE_MISSED")]),
                    Long.parseLong(cells[header.indexOf("LINE_COVERED")]));
            modules.merge(group.substring(group.indexOf('/') + 1), lines, Lines::plus);
        }
        return modules;
    }
}
