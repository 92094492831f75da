package dev.ritsem.node.internal.feature;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.broker.metadata.access.ScramRecord;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With a directory that kafka-storage 4.3.1 has formatted with two users. */
class FormattedUsersTest {
  @TempDir Path empty;
  @TempDir Path formatted;

  @Test
  void theUsersOfKafkaStorageAreRead() throws Exception {
    format();
    List<ScramRecord> users = FormattedUsers.in(List.of(empty, formatted));
    assertThat(users)
        .extracting(ScramRecord::user, ScramRecord::mechanism, ScramRecord::iterations)
        .containsExactly(
            tuple("admin", "SCRAM-SHA-256", 4_096), tuple("bob", "SCRAM-SHA-512", 4_096));
    assertHasPassword(users.get(0), "secret");
    assertHasPassword(users.get(1), "secret2");
  }

  @Test
  void theUsersOfKafka44AreReadFromItsFirstSnapshot() throws Exception {
    copy("kafka-4.4.0-bootstrap.checkpoint", FormattedUsers.SNAPSHOT);

    List<ScramRecord> users = FormattedUsers.in(List.of(formatted));

    assertThat(users).extracting(ScramRecord::user).containsExactly("scram-admin");
    assertHasPassword(users.get(0), "scram-admin-secret");
  }

  private static void assertHasPassword(ScramRecord user, String password)
      throws GeneralSecurityException {
    ScramFormatter formatter =
        new ScramFormatter(ScramMechanism.forMechanismName(user.mechanism()));
    byte[] salted =
        formatter.hi(
            password.getBytes(UTF_8), Base64.getDecoder().decode(user.salt()), user.iterations());
    assertThat(Base64.getDecoder().decode(user.storedKey()))
        .isEqualTo(formatter.storedKey(formatter.clientKey(salted)));
    assertThat(Base64.getDecoder().decode(user.serverKey())).isEqualTo(formatter.serverKey(salted));
  }

  @Test
  void otherDirectoriesHaveNone() throws IOException {
    assertThat(FormattedUsers.in(List.of(empty))).isEmpty();
  }

  @Test
  void aDamagedFileIsNamed() throws IOException {
    Path file = format();
    byte[] bytes = Files.readAllBytes(file);
    bytes[400]++;
    Files.write(file, bytes);
    assertThatThrownBy(() -> FormattedUsers.in(List.of(formatted)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(file.toString());
  }

  private Path format() throws IOException {
    return copy("kafka-4.3.1-bootstrap.checkpoint", FormattedUsers.FILE_NAME);
  }

  private Path copy(String resource, String name) throws IOException {
    Path file = formatted.resolve(name);
    Files.createDirectories(file.getParent());
    try (InputStream sample = FormattedUsersTest.class.getResourceAsStream(resource)) {
      Files.copy(Objects.requireNonNull(sample), file);
    }
    return file;
  }
}
