package dev.ritsem.bench;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Forwards loopback ports, and delays both directions. It shows what a protocol's round trips cost,
 * but not the limits of TCP's windows, because each side talks to the relay without delay.
 */
final class Relay {
  private static final int READ_BYTES = 262_144;
  private static final int READS_IN_TRANSIT_MAX = 4_096;

  /**
   * @param bytes empty at the end of the stream
   */
  private record Read(long dueNanos, byte[] bytes) {}

  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  private final long oneWayNanos;

  Relay(int roundTripMs) {
    this.oneWayNanos = TimeUnit.MILLISECONDS.toNanos(roundTripMs) / 2;
  }

  /** Listens for each {@code FROM:TO}, prints a line, and leaves the rest to other threads. */
  void forward(String... portPairs) throws IOException {
    for (String pair : portPairs) {
      String[] ports = pair.split(":", 2);
      ServerSocket listener =
          new ServerSocket(Integer.parseInt(ports[0]), 0, InetAddress.getLoopbackAddress());
      start(() -> acceptAll(listener, Integer.parseInt(ports[1])));
    }
    System.out.println("ready");
  }

  private void acceptAll(ServerSocket listener, int targetPort) throws IOException {
    while (true) {
      Socket caller = listener.accept();
      start(() -> connect(caller, targetPort));
    }
  }

  private void connect(Socket caller, int targetPort) throws IOException, InterruptedException {
    try (caller;
        Socket target = new Socket(InetAddress.getLoopbackAddress(), targetPort)) {
      start(() -> copy(target, caller));
      copy(caller, target);
    }
  }

  private void copy(Socket from, Socket to) throws IOException, InterruptedException {
    BlockingQueue<Read> inTransit = new ArrayBlockingQueue<>(READS_IN_TRANSIT_MAX);
    start(() -> readAll(from, inTransit));
    try (from;
        to) {
      to.setTcpNoDelay(true);
      for (Read next = inTransit.take(); next.bytes().length > 0; next = inTransit.take()) {
        while (next.dueNanos() - System.nanoTime() > 0) {
          LockSupport.parkNanos(next.dueNanos() - System.nanoTime());
        }
        to.getOutputStream().write(next.bytes());
      }
    }
  }

  private void readAll(Socket from, BlockingQueue<Read> inTransit)
      throws IOException, InterruptedException {
    byte[] buffer = new byte[READ_BYTES];
    try {
      for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
        inTransit.put(new Read(System.nanoTime() + oneWayNanos, Arrays.copyOf(buffer, count)));
      }
    } finally {
      inTransit.put(new Read(0, new byte[0]));
    }
  }

  private static void start(Task task) {
    new Thread(
            () -> {
              try {
                task.run();
              } catch (IOException | InterruptedException e) {
                // A node has stopped or not started yet. Its peer sees the connection close.
              }
            })
        .start();
  }
}
