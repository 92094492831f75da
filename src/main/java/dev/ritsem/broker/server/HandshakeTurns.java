package dev.ritsem.broker.server;

import dev.ritsem.base.concurrent.FairExecutor;

/**
 * The order of the tasks of TLS handshakes. Addresses take turns. The slowest tasks take time
 * quadratic in their input, because the JDK normalizes the Unicode in names. So all large
 * handshakes together get the turns of one address, however many addresses they come from.
 * Thread-safe.
 */
public final class HandshakeTurns {
  /** Honest clients rarely send more than this in a handshake. */
  public static final int ORDINARY_BYTES_MAX = 8_192;

  private final FairExecutor ordinary;
  private final FairExecutor large;

  /**
   * @param threads how many tasks the executor runs at once; large handshakes get half of them
   */
  public HandshakeTurns(FairExecutor executor, int threads) {
    this.ordinary = executor;
    this.large = new FairExecutor(executor.of(new Object()), Math.max(1, threads / 2));
  }

  /** For the next task of a client that has sent so many bytes. */
  public FairExecutor.Place place(Object address, long receivedBytes) {
    return (receivedBytes > ORDINARY_BYTES_MAX ? large : ordinary).place(address);
  }
}
