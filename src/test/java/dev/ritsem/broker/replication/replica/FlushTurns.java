package dev.ritsem.broker.replication.replica;

import java.util.concurrent.Executor;

/** Lets a simulation compete with the logs of a directory for its flushes of closed segments. */
public final class FlushTurns {
  private FlushTurns() {}

  public static Executor of(LogHome home, String topic, Executor blockingIo) {
    return home.flushes().inTurn(topic, home.threads().of(blockingIo));
  }
}
