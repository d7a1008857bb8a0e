import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/** Sets the version in a jar's manifest, and keeps the manifest's timestamp: {@code java WithVersion.java JAR VERSION}. */
final class WithVersion {

    private WithVersion() {}

    public static void main(String[] arguments) throws IOException {
        try (var jar = FileSystems.newFileSystem(Path.of(arguments[0]))) {
            Path file = jar.getPath(JarFile.MANIFEST_NAME);
            FileTime modified = Files.getLastModifiedTime(file);
            var manifest = new Manifest(new ByteArrayInputStream(Files.readAllBytes(file)));
            manifest.getMainAttributes().put(Attributes.Name.IMPLEMENTATION_VERSION, arguments[1]);
            try (var output = Files.newOutputStream(file)) {
                manifest.write(output);
            }
            Files.setLastModifiedTime(file, modified);
        }
    }
}
