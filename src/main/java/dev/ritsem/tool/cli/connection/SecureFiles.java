package dev.ritsem.tool.cli.connection;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.Launcher;
import dev.ritsem.tool.cli.command.ToolException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The files that {@code secure init} makes for a node. The directory may be copied and moved: no
 * file of it has its path, but the one for librdkafka.
 */
public record SecureFiles(Path directory) {
  /** Where they are if the command line does not say so. */
  public static final String DEFAULT_DIRECTORY = "secure";

  private static final String NODES = "nodes";
  private static final int SECRET_BYTES = 24;

  private static final Set<PosixFilePermission> OWNER =
      PosixFilePermissions.fromString("rw-------");
  private static final Set<PosixFilePermission> OWNERS_DIRECTORY =
      PosixFilePermissions.fromString("rwx------");

  /**
   * The files in a directory.
   *
   * @throws ToolException if they have not been made
   */
  public static SecureFiles existing(Path directory) {
    SecureFiles files = new SecureFiles(directory);
    if (!Files.isReadable(files.nodeSettings()) || !Files.isReadable(files.nodeKey())) {
      throw new ToolException(
          ExitCode.USAGE,
          "there are no keys in %s; create them with: %s"
              .formatted(directory, Launcher.commandLine("secure", "init")));
    }
    return files;
  }

  /** The certificate of the authority, which nodes and clients trust. */
  public Path authority() {
    return directory.resolve("ca.pem");
  }

  /** The authority's private key, which signs the certificates of nodes. */
  public Path authorityKey() {
    return directory.resolve("ca-key.pem");
  }

  /** The private key and the certificate of a node. */
  public Path nodeKey() {
    return directory.resolve("node.pem");
  }

  /** The settings that are the same on all nodes. */
  public Path nodeSettings() {
    return directory.resolve("node.properties");
  }

  /** The administrator's settings for Java clients, the streams API and the tools. */
  public Path clientSettings() {
    return directory.resolve("admin.properties");
  }

  /** The same for librdkafka, such as kcat and the clients for Python, Go and .NET. */
  public Path librdkafkaSettings() {
    return directory.resolve("admin.librdkafka.properties");
  }

  /** The files for a node on another machine. */
  public SecureFiles node(String host) {
    return new SecureFiles(directory.resolve(NODES).resolve(host));
  }

  /** These, and those of the nodes on other machines. */
  public List<SecureFiles> nodes() {
    Path others = directory.resolve(NODES);
    if (!Files.isDirectory(others)) {
      return List.of(this);
    }
    try (Stream<Path> found = Files.list(others)) {
      return Stream.concat(Stream.of(this), found.sorted().map(SecureFiles::new)).toList();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot list " + others, e);
    }
  }

  /** Makes the directory, if it is missing, for its owner alone. */
  public void createDirectory() {
    try {
      if (!Files.isDirectory(directory)) {
        Files.createDirectories(directory.toAbsolutePath().getParent());
        Files.createDirectory(directory, ownedBy(OWNERS_DIRECTORY));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot create " + directory, e);
    }
  }

  /** Writes a file that only its owner can read, and never over another. */
  public static void write(Path file, String text) {
    try {
      Files.createFile(file, ownedBy(OWNER));
      Files.writeString(file, text);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write " + file, e);
    }
  }

  /** Writes the node's key as a whole, because a running node may read it at any time. */
  public void replaceNodeKey(String pem) throws IOException {
    writeWhole(nodeKey(), pem);
  }

  /** Writes a file so that it never has a part of the text, also if this is interrupted. */
  public static void writeWhole(Path file, String text) throws IOException {
    Path fresh = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(fresh);
    write(fresh, text);
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** A random password or key. */
  public static String secret() {
    byte[] bytes = new byte[SECRET_BYTES];
    new SecureRandom().nextBytes(bytes);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /** Writes a new file with default permissions; an existing one is an error. */
  public static void writePublic(Path file, String text) {
    try {
      Files.writeString(file, text, StandardOpenOption.CREATE_NEW);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write " + file, e);
    }
  }

  // Windows has no such permissions; there a file has those of its directory.
  private static FileAttribute<?>[] ownedBy(Set<PosixFilePermission> permissions) {
    return Path.of("").getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions)}
        : new FileAttribute<?>[0];
  }
}
