package dev.ritsem.broker.log.recovery;

import dev.ritsem.broker.log.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;

/** A replay that is known to be stuck, so the large replays of its log directory give up. */
public final class StuckReplay implements AutoCloseable {
  /** Enough for a replay to need its turn. */
  public static final int MANY_PRODUCERS = 5_001;

  private final ReplayTurn turn;

  public StuckReplay(Disk disk, Path logDirectory) throws IOException {
    turn = new ReplayTurn(ReplayTurn.PROCESS, disk, logDirectory.resolve("stuck-0"));
    turn.awaitFor(MANY_PRODUCERS);
    turn.markStuck();
  }

  @Override
  public void close() {
    turn.close();
  }
}
