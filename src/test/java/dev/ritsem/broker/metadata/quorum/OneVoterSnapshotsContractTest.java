package dev.ritsem.broker.metadata.quorum;

import com.typesafe.config.ConfigFactory;
import dev.ritsem.testing.PersistentSystem;
import dev.ritsem.testing.SnapshotsContract;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;

/** A quorum of one keeps Akka's contract of a snapshot store. */
class OneVoterSnapshotsContractTest extends SnapshotsContract {
  @TempDir static Path directory;

  private final List<Voter> voters = QuorumSystem.voters(1);

  @Override
  protected PersistentSystem startSystem() {
    return new QuorumCluster(directory, voters, ConfigFactory.empty());
  }
}
