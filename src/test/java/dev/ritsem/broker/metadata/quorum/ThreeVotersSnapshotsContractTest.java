package dev.ritsem.broker.metadata.quorum;

import com.typesafe.config.ConfigFactory;
import dev.ritsem.testing.PersistentSystem;
import dev.ritsem.testing.SnapshotsContract;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;

/** A quorum of three, over the network, keeps Akka's contract of a snapshot store. */
class ThreeVotersSnapshotsContractTest extends SnapshotsContract {
  @TempDir static Path directory;

  private final List<Voter> voters = QuorumSystem.voters(3);

  @Override
  protected PersistentSystem startSystem() {
    return new QuorumCluster(directory, voters, ConfigFactory.empty());
  }
}
