package dev.ritsem.broker.metadata.quorum;

import akka.actor.ActorSystem;
import com.typesafe.config.Config;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.testing.PersistentSystem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** All voters of a quorum in this JVM; the first one's plugins are used. */
final class QuorumCluster implements PersistentSystem {
  private final List<QuorumSystem> systems = new ArrayList<>();

  QuorumCluster(Path directory, List<Voter> voters, Config own) {
    for (Voter voter : voters) {
      systems.add(
          QuorumSystem.start(
              NioDisk.INSTANCE,
              directory.resolve("node-" + voter.id()),
              voters,
              voter.id().value(),
              own));
    }
  }

  @Override
  public ActorSystem system() {
    return systems.get(0).system();
  }

  @Override
  public void close() {
    systems.forEach(QuorumSystem::close);
  }
}
