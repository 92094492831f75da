package dev.ritsem.client.internal;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class KafkaClientsTest {
  /** Ritsem with a kafka-clients that lacks the types which came after 2.8. */
  private static final class OldClassPath extends URLClassLoader {
    OldClassPath() {
      super(
          new URL[] {locationOf(KafkaClients.class), locationOf(KafkaException.class)},
          ClassLoader.getPlatformClassLoader());
    }

    private static URL locationOf(Class<?> type) {
      return type.getProtectionDomain().getCodeSource().getLocation();
    }

    private static boolean isNewer(String name) {
      return Stream.of("RecordDeserializationException", "QuorumInfo", "AcknowledgeType")
          .anyMatch(name::contains);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      if (isNewer(name)) {
        throw new ClassNotFoundException(name);
      }
      return super.findClass(name);
    }

    @Override
    public @Nullable URL findResource(String name) {
      return isNewer(name) ? null : super.findResource(name);
    }
  }

  @Test
  void aVersionThatIsTooOldIsRefusedWithTheReason() throws IOException {
    try (OldClassPath old = new OldClassPath()) {
      assertThatThrownBy(() ->
              old.loadClass(KafkaClients.class.getName())
                  .getMethod("requireSupported")
                  .invoke(null))
          .rootCause()
          .hasMessageContaining("needs kafka-clients 3.3 or later");
    }
  }
}
