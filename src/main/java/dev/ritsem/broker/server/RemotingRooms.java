package dev.ritsem.broker.server;

import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.transport.ClientNetwork;
import java.time.Duration;

/**
 * Limits the connections to remoting without TLS, and the bytes that they hold. Nothing proves that
 * one is from a node, and an attacker may share a node's address. So a connection competes only
 * with those that have come as far: silent ones have not delivered a frame, recent ones have, and
 * established ones have done so after a probation. Used only by the port's event loop.
 */
final class RemotingRooms {
  /** In each room. Every other node opens two. */
  static final int CONNECTIONS_MAX = 1_000;

  /** Two of the largest frames, for each of which a buffer grows to twice the size. */
  static final long BYTES_MIN = 4L * RemotingFrames.FRAME_BYTES_MAX;

  /** A flood can displace established connections only at one room's worth in this time. */
  static final Duration PROBATION = Duration.ofSeconds(10);

  private record Room(SharedBudget<ClientNetwork> places, SharedBudget<ClientNetwork> bytes) {
    Room(long bytesMax) {
      this(new SharedBudget<>(CONNECTIONS_MAX), new SharedBudget<>(Math.max(BYTES_MIN, bytesMax)));
    }
  }

  private final Room silent;
  private final Room recent;
  private final Room established;
  private final Clock clock;

  /**
   * @param bytesMax in each room
   */
  RemotingRooms(long bytesMax, Clock clock) {
    this.silent = new Room(bytesMax);
    this.recent = new Room(bytesMax);
    this.established = new Room(bytesMax);
    this.clock = clock;
  }

  /** What one connection holds. */
  final class Seat {
    private final ClientNetwork client;
    private final Runnable onLost;
    private final long openedNanos = clock.nanoTime();
    private SharedBudget<ClientNetwork>.Claim place;
    private SharedBudget<ClientNetwork>.Claim bytes;

    Seat(ClientNetwork client, Runnable onLost) {
      this.client = client;
      this.onLost = onLost;
      this.place = silent.places.claim(client, 1, onLost);
      this.bytes = silent.bytes.claim(client, 0, onLost);
    }

    void hold(int byteCount) {
      bytes.resize(byteCount);
    }

    /** Takes a new place, so that an address first loses the connection that is idle longest. */
    void delivered() {
      Room room = clock.nanoTime() - openedNanos < PROBATION.toNanos() ? recent : established;
      leave();
      place = room.places.claim(client, 1, onLost);
      bytes = room.bytes.claim(client, 0, onLost);
    }

    void leave() {
      place.release();
      bytes.release();
    }
  }
}
