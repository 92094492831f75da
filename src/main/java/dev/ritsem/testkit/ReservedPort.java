package dev.ritsem.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A loopback port that a node can bind repeatedly. No other test takes it, in this JVM or another,
 * nor the system for an outgoing connection.
 *
 * <p>Ports come in pairs: a test that has bound the odd one, the guard, owns the even one. All are
 * below the system's range of ephemeral ports.
 */
final class ReservedPort implements AutoCloseable {
  private static final int LOWEST = 20_000;
  private static final int PAIRS = 300;
  private static final int PARTS = 20;

  /** Where this JVM's part of the ports begins. JVMs of one build usually have different parts. */
  private static final int FIRST =
      LOWEST + 2 * PAIRS * (int) (ProcessHandle.current().pid() % PARTS);

  private static final int TRIES = 2_000;

  private final int port;
  private final ServerSocket guard;

  private ReservedPort(int port, ServerSocket guard) {
    this.port = port;
    this.guard = guard;
  }

  static ReservedPort next() {
    SplittableRandom random = new SplittableRandom();
    for (int i = 0; i < TRIES; i++) {
      // A JVM that has used up its own part continues in the others.
      int port =
          i < TRIES / 2
              ? FIRST + 2 * random.nextInt(PAIRS)
              : LOWEST + 2 * random.nextInt(PAIRS * PARTS);
      ServerSocket guard = listen(port + 1);
      if (guard != null && isFree(port)) {
        return new ReservedPort(port, guard);
      }
      close(guard);
    }
    throw new IllegalStateException("no free loopback port found in " + TRIES + " tries");
  }

  int port() {
    return port;
  }

  /**
   * Waits until nothing listens here. A process that this JVM starts has its sockets for a moment,
   * also those that are closed meanwhile.
   */
  void awaitFree() {
    Waiting.until(
        "port " + port + " is free",
        () ->
            CompletableFuture.completedFuture(isFree(port) ? Optional.of(port) : Optional.empty()));
  }

  @Override
  public void close() {
    close(guard);
  }

  private static boolean isFree(int port) {
    ServerSocket socket = listen(port);
    close(socket);
    return socket != null;
  }

  private static @Nullable ServerSocket listen(int port) {
    try {
      ServerSocket socket = new ServerSocket();
      socket.setReuseAddress(true);
      try {
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return socket;
      } catch (IOException taken) {
        socket.close();
        return null;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void close(@Nullable ServerSocket socket) {
    if (socket != null) {
      try {
        socket.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
