package dev.ritsem.wire.transport;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Another protocol to which a connection changes with its first request. The request is framed like
 * a Kafka request, and has a private API key that is not advertised.
 */
public interface ConnectionUpgrade {
  /** The API key of the request that starts the upgrade. */
  short apiKey();

  /** The longest frame of the other protocol that a client may send. */
  int frameBytesMax();

  /**
   * Takes the connection over, on its event loop.
   *
   * @param request the frame without its length; valid during the call
   * @return gets all further frames; null if the request was refused and the connection closed
   */
  FrameConnection.@Nullable Receiver upgrade(ByteBuffer request, FrameConnection connection);

  /** The upgrade for this API key, or null. */
  static @Nullable ConnectionUpgrade startedBy(short apiKey, List<ConnectionUpgrade> upgrades) {
    for (ConnectionUpgrade upgrade : upgrades) {
      if (upgrade.apiKey() == apiKey) {
        return upgrade;
      }
    }
    return null;
  }
}
