package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.publishing.ImageFile;
import dev.ritsem.testkit.StartedNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which files of a node other users of the machine can read. */
class DataPermissionsTest {
  private static final long LIMIT_S = 120;
  private static final String USER = "user-with-a-long-name";

  @Test
  void onlyTheOwnerReadsTheKeysOfUsers(@TempDir Path parent) throws Exception {
    assumeTrue(parent.getFileSystem().supportedFileAttributeViews().contains("posix"));
    Files.setPosixFilePermissions(parent, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path existing = Files.createDirectory(parent.resolve("existing"));
    Files.setPosixFilePermissions(existing, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path missing = parent.resolve("missing");
    try (StartedNode node = StartedNode.with("log.dirs=" + existing + "," + missing);
        Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      admin
          .alterUserScramCredentials(
              List.of(
                  new UserScramCredentialUpsertion(
                      USER, new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096), "pw")))
          .all()
          .get(LIMIT_S, TimeUnit.SECONDS);
    }

    assertThat(isOpen(missing)).as("made by the node").isFalse();
    assertThat(isOpen(existing)).as("the operator's choice").isTrue();
    List<Path> withKeys;
    try (Stream<Path> files = Files.walk(existing)) {
      withKeys = files.filter(Files::isRegularFile).filter(DataPermissionsTest::namesUser).toList();
    }
    assertThat(withKeys)
        .isNotEmpty()
        .allSatisfy(file -> assertThat(isReachable(existing, file)).isFalse());
  }

  @Test
  void onlyTheOwnerReadsTheImageThatABrokerKeeps(@TempDir Path directory) throws Exception {
    assumeTrue(directory.getFileSystem().supportedFileAttributeViews().contains("posix"));
    ImageFile image = new ImageFile(NioDisk.INSTANCE, directory);
    image.write(ClusterImage.EMPTY);
    Path file = directory.resolve("ritsem-image");
    assertThat(isOpen(file)).isFalse();

    // As an older version has left it.
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    assertThat(image.read("")).isPresent();
    assertThat(isOpen(file)).isFalse();
  }

  private static boolean namesUser(Path file) {
    try {
      return new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).contains(USER);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Whether others may read a file and enter the directories between. */
  private static boolean isReachable(Path top, Path file) {
    Path path = top;
    boolean open = true;
    for (Path name : top.relativize(file)) {
      path = path.resolve(name);
      open &= isOpen(path);
    }
    return open;
  }

  private static boolean isOpen(Path path) {
    try {
      return Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_READ);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }
}
