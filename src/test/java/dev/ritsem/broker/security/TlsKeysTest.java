package dev.ritsem.broker.security;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.node.internal.NodeSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node reloads its keys for as long as it runs, so it must not keep all that it has loaded. */
@Tag("pre-merge")
class TlsKeysTest {
  private static final String NAME = "CN=node";
  private static final String ADDRESS = "ip:127.0.0.1";
  private static final AtomicInteger closed = new AtomicInteger();

  @TempDir private Path directory;
  private Path file;

  @BeforeEach
  void makeKeys() throws Exception {
    file = TestCertificate.make(directory, NAME, ADDRESS).pemFile();
    closed.set(0);
  }

  @Test
  void refusedKeysAreClosedAtOnce() throws Exception {
    Path serverOnly =
        TestCertificate.make(directory, NAME, ADDRESS, "EC", "-ext", "eku=serverAuth").pemFile();
    try (TlsKeys keys = keys()) {
      Files.copy(serverOnly, file, REPLACE_EXISTING);

      keys.reload();
      keys.reload();
      keys.reload();

      assertThat(closed).hasValue(3);
      assertThat(keys.engine("localhost", 1)).isNotNull();
    }
  }

  @Test
  void replacedKeysAreClosedAtTheNextReplacement() {
    try (TlsKeys keys = keys()) {
      keys.reload();
      assertThat(closed).hasValue(0);

      keys.reload();
      keys.reload();
      assertThat(closed).hasValue(2);
    }
    assertThat(closed).hasValue(4);
  }

  private TlsKeys keys() {
    Map<String, String> settings =
        Map.of(
            "ssl.client.auth",
            "required",
            "ssl.keystore.type",
            "PEM",
            "ssl.keystore.location",
            file.toString(),
            "ssl.engine.factory.class",
            AlwaysChanged.class.getName());
    return TlsKeys.toDialNodes(NodeSettings.of(settings), "INSIDE", "SSL");
  }

  /** Loads the keys again at each check, and counts how often it is closed. */
  public static final class AlwaysChanged extends DefaultSslEngineFactory {
    @Override
    public boolean shouldBeRebuilt(Map<String, Object> configs) {
      return true;
    }

    @Override
    public void close() {
      closed.incrementAndGet();
      super.close();
    }
  }
}
