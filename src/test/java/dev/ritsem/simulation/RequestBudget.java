package dev.ritsem.simulation;

import dev.ritsem.wire.transport.RequestMemory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The real {@link RequestMemory} of a broker process, its sockets, and what must hold for them. A
 * user is <em>modest</em> while all that it has sent is less than half of an equal share.
 */
final class RequestBudget {
  static final int LIMIT_BYTES = 2 << 20;

  /** A second in the product, where clients wait twenty times as long for a response. */
  static final long CHECK_MS = 200;

  private static final int WAITED_CHECKS_MAX = 5;

  private final BrokerProcess process;
  private final int users;
  private final RequestMemory memory = new RequestMemory(LIMIT_BYTES);
  private final List<SimulatedSocket> sockets = new ArrayList<>();

  /** For how many checks a socket of a modest user has had unread requests. */
  private final Map<SimulatedSocket, Integer> waitedChecks = new HashMap<>();

  private boolean isDue;

  /**
   * @param users how many may have sockets
   */
  RequestBudget(BrokerProcess process, int users) {
    this.process = process;
    this.users = users;
    process.machine().afterMs(CHECK_MS, this::check);
  }

  /** As {@link SimulatedSocket#SimulatedSocket}. */
  SimulatedSocket connect(String user, Runnable evicted) {
    SimulatedSocket socket =
        new SimulatedSocket(
            process,
            memory,
            user,
            () -> {
              if (isModest(user)) {
                process.fail("closes a connection of the modest " + user);
              }
              evicted.run();
            });
    sockets.add(socket);
    return socket;
  }

  /** Bytes have arrived, or memory was released. */
  void readSoon() {
    if (!isDue) {
      isDue = true;
      process.machine().afterMs(0, this::read);
    }
  }

  private void read() {
    isDue = false;
    List<SimulatedSocket> order = new ArrayList<>(sockets);
    boolean isBusy = true;
    while (isBusy) {
      isBusy = false;
      Collections.shuffle(order, process.cluster().random());
      for (SimulatedSocket socket : order) {
        isBusy |= socket.step();
      }
      if (memory.reservedBytes() > 2L * LIMIT_BYTES + SimulatedSocket.FRAME_BYTES_MAX) {
        process.fail("holds %s bytes of requests".formatted(memory.reservedBytes()));
      }
    }
    waitedChecks.keySet().removeIf(socket -> !socket.hasUnread());
    sockets.removeIf(socket -> !socket.isOpen() && socket.pendingBytes() == 0);
  }

  private void check() {
    memory.enforceFairShares();
    read();
    for (SimulatedSocket socket : sockets) {
      if (!socket.hasUnread() || !isModest(socket.user())) {
        waitedChecks.remove(socket);
      } else if (waitedChecks.merge(socket, 1, Integer::sum) > WAITED_CHECKS_MAX) {
        process.fail("does not read the requests of the modest " + socket.user());
      }
    }
    process.machine().afterMs(CHECK_MS, this::check);
  }

  boolean isModest(String user) {
    long sentBytes =
        sockets.stream()
            .filter(socket -> socket.user().equals(user))
            .mapToLong(socket -> socket.unreadBytes() + socket.pendingBytes())
            .sum();
    return 2 * sentBytes < LIMIT_BYTES / (users + 1);
  }

  /** Whether the memory holds the pending requests and nothing else. */
  boolean isExact() {
    return memory.reservedBytes()
        == sockets.stream().mapToLong(SimulatedSocket::pendingBytes).sum();
  }

  /** Frees the buffers, which would outlive the simulation. */
  void close() {
    sockets.forEach(SimulatedSocket::close);
  }
}
