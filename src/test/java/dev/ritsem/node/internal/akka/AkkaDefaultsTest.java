package dev.ritsem.node.internal.akka;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AkkaDefaultsTest {
  @Test
  void thePreparedFileEqualsTheDefaultsInTheJars(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("defaults.conf");

    AkkaDefaults.write(file);

    Config prepared = ConfigFactory.defaultReference(new AkkaDefaults.Prepared(file));
    assertThat(prepared.getConfig("akka.cluster").isEmpty()).isFalse();
    assertThat(prepared).isEqualTo(ConfigFactory.defaultReference());
  }
}
