package dev.ritsem.testkit.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;

/**
 * One connection through the proxy: two threads, one for each direction. Either end's close reaches
 * the other end as its bytes do, so it is late where the direction is slow and does not arrive
 * where the direction is held.
 */
final class Relay {
  private static final int CHUNK_BYTES = 256 * 1024;
  private static final int CONNECT_LIMIT_MS = 10_000;

  private final Socket client;
  private final Socket target = new Socket();
  private final ProxyDirection requests;
  private final ProxyDirection responses;

  /**
   * @param client the accepted connection, which the relay closes
   * @param requests the direction from the client
   * @param responses the direction to the client
   */
  Relay(Socket client, ProxyDirection requests, ProxyDirection responses) {
    this.client = client;
    this.requests = requests;
    this.responses = responses;
  }

  /** Carries the connection on this thread and one more, to its end. */
  void run(InetSocketAddress address) throws InterruptedException {
    try {
      if (requests.isHeld() || responses.isHeld()) {
        // A network that loses packets never completes a connection.
        requests.pass();
        responses.pass();
        return;
      }
      target.setTcpNoDelay(true);
      client.setTcpNoDelay(true);
      target.connect(address, CONNECT_LIMIT_MS);
      Thread responding = new Thread(() -> pump(target, client, responses), "relay-" + address);
      responding.setDaemon(true);
      responding.start();
      pump(client, target, requests);
      responding.join();
      target.close();
      client.close();
    } catch (IOException refused) {
      // The port is closed: reset the client's connection.
    } finally {
      abort();
    }
  }

  /** Both ends receive a reset. */
  void abort() {
    reset(client);
    reset(target);
  }

  private void pump(Socket from, Socket to, ProxyDirection direction) {
    byte[] chunk = new byte[CHUNK_BYTES];
    try {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      for (int n = in.read(chunk); n >= 0; n = in.read(chunk)) {
        direction.pass();
        out.write(chunk, 0, n);
      }
      direction.pass();
      to.shutdownOutput();
    } catch (IOException broken) {
      // A reset, which must also reach the other side.
      passReset(to, direction);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void passReset(Socket to, ProxyDirection direction) {
    try {
      direction.pass();
      reset(to);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void reset(Socket socket) {
    try {
      socket.setSoLinger(true, 0);
    } catch (IOException alreadyClosed) {
      // Then there is nothing to reset.
    }
    try {
      socket.close();
    } catch (IOException alreadyClosed) {
      // The same.
    }
  }
}
