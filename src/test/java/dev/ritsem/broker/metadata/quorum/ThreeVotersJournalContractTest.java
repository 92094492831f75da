package dev.ritsem.broker.metadata.quorum;

import com.typesafe.config.Config;
import dev.ritsem.testing.JournalContract;
import dev.ritsem.testing.PersistentSystem;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;

/** A quorum of three, over the network, keeps Akka's contract of a journal. */
class ThreeVotersJournalContractTest extends JournalContract {
  @TempDir static Path directory;

  private final List<Voter> voters = QuorumSystem.voters(3);

  ThreeVotersJournalContractTest() {
    super(QuorumJournal.WRITE_BYTES_MAX);
  }

  @Override
  protected PersistentSystem startSystem(Config own) {
    return new QuorumCluster(directory, voters, own);
  }
}
