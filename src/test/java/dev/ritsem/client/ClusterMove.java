package dev.ritsem.client;

import dev.ritsem.broker.backup.RunningBackup;
import dev.ritsem.testkit.RitsemCluster;
import java.nio.file.Path;

/** The ways in which the service of one test cluster gets to another. */
public enum ClusterMove {
  SWITCH,
  SWITCH_WITH_NEW_IDS,
  RESTORE;

  /**
   * @param directory for a backup
   */
  public void run(RitsemCluster source, RitsemCluster target, Path directory) {
    if (this == RESTORE) {
      RunningBackup.move(source.bootstrapServers(), directory, target.bootstrapServers());
    } else {
      LinkSwitch.run(source, target, this == SWITCH_WITH_NEW_IDS);
    }
  }
}
