import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Downloads Maven for {@code mvnw} with nothing but the JDK. The arguments are the URL of the zip file, its SHA-512, and
 * the directory to create, which is named like the zip file's top directory.
 */
final class InstallMaven {
    private static final int TIMEOUT_MS = 60_000;

    public static void main(String[] arguments) throws NoSuchAlgorithmException {
        System.err.println("grape: downloading " + arguments[0]);
        try {
            install(download(arguments[0], arguments[1]), Path.of(arguments[2]));
        } catch (IOException | IllegalArgumentException ex) {
            System.err.println("grape: Maven could not be installed: " + ex);
            System.err.println("Install Maven 3.8.6 or later, set MVNW_REPOURL to a mirror of Maven Central, or name a"
                    + " proxy with MAVEN_OPTS='-Dhttps.proxyHost=HOST -Dhttps.proxyPort=PORT'.");
            System.exit(1);
        }
    }

    private static byte[] download(String url, String expected) throws IOException, NoSuchAlgorithmException {
        URLConnection connection = URI.create(url).toURL().openConnection();
        connection.setConnectTimeout(TIMEOUT_MS);
        connection.setReadTimeout(TIMEOUT_MS);
        try (InputStream input = connection.getInputStream()) {
            byte[] archive = input.readAllBytes();
            String actual = HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-512").digest(archive));
            if (!actual.equals(expected)) {
                throw new IOException("the download has the SHA-512 " + actual + ", but mvnw expects " + expected);
            }
            return archive;
        }
    }

    /** Unpacks beside the target and then renames, so that no build sees a partial installation. */
    private static void install(byte[] archive, Path home) throws IOException {
        Path staging = Files.createTempDirectory(Files.createDirectories(home.getParent()), "download");
        try (var zip = new ZipInputStream(new ByteArrayInputStream(archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (!entry.isDirectory()) {
                    Path file = staging.resolve(entry.getName());
                    Files.createDirectories(file.getParent());
                    Files.copy(zip, file);
                }
            }
            Path unpacked = staging.resolve(home.getFileName());
            Files.setPosixFilePermissions(unpacked.resolve("bin/mvn"), PosixFilePermissions.fromString("rwxr-xr-x"));
            Files.move(unpacked, home, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException ex) {
            // A concurrent build may have finished first.
            if (!Files.isExecutable(home.resolve("bin/mvn"))) {
                throw ex;
            }
        } finally {
            try (Stream<Path> files = Files.walk(staging)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
