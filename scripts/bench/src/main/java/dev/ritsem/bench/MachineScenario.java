package dev.ritsem.bench;

import java.io.EOFException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.FutureTask;

/**
 * The machine's limits: the system calls of a broker without the broker. One thread copies from a
 * loopback socket to a file, sends that file back, and echoes small messages.
 */
final class MachineScenario {
  /** The default batch size of Kafka's producer. */
  private static final int BATCH_BYTES = 16_384;

  /** A produce request has a batch for each of the scenarios' six partitions. */
  private static final int REQUEST_BYTES = 6 * BATCH_BYTES;

  private static final int REQUESTS = 10_000;
  private static final long BYTES = (long) REQUESTS * REQUEST_BYTES;
  private static final int ROUND_TRIPS = 20_000;

  private MachineScenario() {}

  private interface Transfer {
    void run() throws IOException;
  }

  static void run(Parameters parameters, Measurement measurement) throws Exception {
    parameters.refuseUnused();
    Path directory = Path.of(Parameters.environment("BENCH_STATE", "."));
    try (ServerSocketChannel listener =
            ServerSocketChannel.open()
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        SocketChannel client = SocketChannel.open(listener.getLocalAddress());
        SocketChannel server = listener.accept();
        FileChannel file =
            FileChannel.open(
                Files.createTempFile(directory, "machine", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
      client.setOption(StandardSocketOptions.TCP_NODELAY, true);
      server.setOption(StandardSocketOptions.TCP_NODELAY, true);
      FutureTask<LatencyHistogram> roundTrips = new FutureTask<>(() -> actAsClient(client));
      new Thread(roundTrips, "client").start();
      measure("write_", () -> receive(server, file), measurement);
      measure("read_", () -> send(file, server), measurement);
      ByteBuffer message = ByteBuffer.allocateDirect(1024);
      for (int i = 0; i < ROUND_TRIPS; i++) {
        server.write(fill(message, server));
      }
      roundTrips.get().into(measurement, "round_trip_");
    }
  }

  private static LatencyHistogram actAsClient(SocketChannel socket) throws IOException {
    try (socket) {
      ByteBuffer request = ByteBuffer.allocateDirect(REQUEST_BYTES);
      for (int i = 0; i < REQUESTS; i++) {
        socket.write(request.clear());
      }
      for (int i = 0; i < REQUESTS; i++) {
        fill(request, socket);
      }
      LatencyHistogram roundTrips = new LatencyHistogram();
      ByteBuffer message = ByteBuffer.allocateDirect(1024);
      for (int i = 0; i < ROUND_TRIPS; i++) {
        long start = System.nanoTime();
        socket.write(message);
        fill(message, socket);
        roundTrips.add((System.nanoTime() - start) / 1000);
      }
      return roundTrips;
    }
  }

  private static void receive(SocketChannel socket, FileChannel file) throws IOException {
    ByteBuffer request = ByteBuffer.allocateDirect(REQUEST_BYTES);
    for (int i = 0; i < REQUESTS; i++) {
      fill(request, socket);
      while (request.position() < REQUEST_BYTES) {
        file.write(request.limit(Math.min(REQUEST_BYTES, request.position() + BATCH_BYTES)));
      }
    }
  }

  private static void send(FileChannel file, SocketChannel socket) throws IOException {
    for (long sent = 0; sent < BYTES; ) {
      sent += file.transferTo(sent, BYTES - sent, socket);
    }
  }

  private static ByteBuffer fill(ByteBuffer buffer, SocketChannel socket) throws IOException {
    buffer.clear();
    while (buffer.hasRemaining()) {
      if (socket.read(buffer) < 0) {
        throw new EOFException("The other side closed the loopback connection");
      }
    }
    return buffer.flip();
  }

  private static void measure(String prefix, Transfer transfer, Measurement measurement)
      throws IOException {
    long cpuStart = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    long start = System.nanoTime();
    transfer.run();
    measurement.put(prefix + "mb_per_s", BYTES * 1e3 / (System.nanoTime() - start));
    long cpuNanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - cpuStart;
    measurement.put(prefix + "cpu_s_per_gb", (double) cpuNanos / BYTES);
  }
}
