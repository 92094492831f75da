package dev.ritsem.broker.replication.journal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.testing.JournalContract;
import dev.ritsem.testing.PersistentSystem;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/** The local journal keeps Akka's contract. */
class LocalJournalContractTest extends JournalContract {
  @TempDir static Path directory;

  LocalJournalContractTest() {
    super(JournalStore.WRITE_BYTES_MAX);
  }

  @Override
  protected PersistentSystem startSystem(Config own) {
    return JournalSystem.start(
        NioDisk.INSTANCE,
        directory,
        own.withFallback(ConfigFactory.parseString("ritsem.journal.mark-lost-events = off")));
  }
}
