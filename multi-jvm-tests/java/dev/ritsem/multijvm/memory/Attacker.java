package dev.ritsem.multijvm.memory;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ritsem.multijvm.WireConnection;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.jspecify.annotations.Nullable;

/**
 * One thread of a user who has all permissions on the names that begin with {@link #PREFIX}, and no
 * others unless the test {@linkplain Victim#grantOnCluster grants one}.
 */
final class Attacker {
  static final String USER = "mallory";
  static final String PASSWORD = "secret";
  static final String PREFIX = "m-";
  static final String TOPIC = PREFIX + "topic";
  static final int PARTITIONS = 50;

  private static final int LIMIT_MS = 3_000;
  private static final int SOCKETS_MAX = 150;
  private static final AtomicLong NUMBERS = new AtomicLong();

  private final Victim victim;

  /** The oldest first. */
  private final Deque<Socket> sockets = new ConcurrentLinkedDeque<>();

  private @Nullable WireConnection usual;
  private volatile @Nullable ApiMessage lastResponse;

  Attacker(Victim victim) {
    this.victim = victim;
  }

  @Nullable ApiMessage lastResponse() {
    return lastResponse;
  }

  Uuid topicId() {
    return victim.topicId();
  }

  /** One that was never returned before. */
  long number() {
    return NUMBERS.incrementAndGet();
  }

  /** A new name that the attacker may use, with at least this length. */
  String name(int length) {
    String name = PREFIX + number();
    return name + "x".repeat(Math.max(0, length - name.length()));
  }

  /** Sends a request, and waits for the response. */
  <T extends ApiMessage> T call(int version, ApiMessage request, Class<T> response)
      throws IOException {
    WireConnection wire = usual == null ? connect() : usual;
    usual = null;
    wire.send(ApiKeys.forId(request.apiKey()), (short) version, request);
    T answer = response.cast(wire.receive());
    usual = wire;
    lastResponse = answer;
    return answer;
  }

  void call(int version, ApiMessage request) throws IOException {
    call(version, request, ApiMessage.class);
  }

  /** Sends a request so many times on a new connection, and reads no response. */
  void pipeline(int times, int version, ApiMessage request) throws IOException {
    pipeline(version, Collections.nCopies(times, request));
  }

  void pipeline(int version, List<? extends ApiMessage> requests) throws IOException {
    WireConnection wire = connect();
    for (ApiMessage request : requests) {
      wire.send(ApiKeys.forId(request.apiKey()), (short) version, request);
    }
  }

  /** Like {@link #pipeline}, but closes the connection once the node has read the requests. */
  void abandon(int times, int version, ApiMessage request) throws IOException {
    pipeline(times, version, request);
    try (Socket socket = sockets.removeLast()) {
      socket.shutdownOutput();
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    }
  }

  /** Logs in on so many connections first, and then sends a request 100 times on each. */
  void burst(int connections, int version, ApiMessage request) throws IOException {
    List<WireConnection> wires = new ArrayList<>();
    while (wires.size() < connections) {
      wires.add(connect());
    }
    ByteBuffer body = MessageUtil.toByteBufferAccessor(request, (short) version).buffer();
    for (WireConnection wire : wires) {
      for (int i = 0; i < 100; i++) {
        wire.send(ApiKeys.forId(request.apiKey()), (short) version, body);
      }
    }
  }

  /** Sends an encoded request on a new connection, and waits until the node has dealt with it. */
  void sendOnce(ApiKeys api, short version, ByteBuffer request) throws IOException {
    connect().send(api, version, request);
    // The rest of the response stays with the node, like that of a client that is too slow.
    sockets.getLast().getInputStream().readNBytes(1);
  }

  private WireConnection connect() throws IOException {
    WireConnection wire = new WireConnection(dial(victim.users()));
    wire.send(
        ApiKeys.SASL_HANDSHAKE, (short) 1, new SaslHandshakeRequestData().setMechanism("PLAIN"));
    wire.receive();
    wire.send(
        ApiKeys.SASL_AUTHENTICATE,
        (short) 1,
        new SaslAuthenticateRequestData()
            .setAuthBytes(("\0" + USER + "\0" + PASSWORD).getBytes(UTF_8)));
    wire.receive();
    return wire;
  }

  /**
   * Sends an HTTP request on a new connection, and reads only the status.
   *
   * @param route the method and the path
   * @param json with single quotes for double ones
   */
  int http(String route, String type, String json) throws IOException {
    return statusOf(send(route, "Content-Type: " + type, json));
  }

  /** Opens an event stream, and leaves it open with nothing unread. */
  void readFirstEvent(String route) throws IOException {
    InputStream events = send(route, "Accept: text/event-stream", "");
    if (statusOf(events) == 200) {
      BufferedReader lines = new BufferedReader(new InputStreamReader(events, UTF_8));
      String line = lines.readLine();
      while (line != null && !line.startsWith("data:")) {
        line = lines.readLine();
      }
    }
  }

  private InputStream send(String route, String header, String json) throws IOException {
    byte[] body = json.replace('\'', '"').getBytes(UTF_8);
    String login = Base64.getEncoder().encodeToString((USER + ":" + PASSWORD).getBytes(UTF_8));
    Socket socket = dial(victim.http());
    socket
        .getOutputStream()
        .write(
            String.join(
                    "\r\n",
                    route + " HTTP/1.1",
                    "Host: localhost",
                    "Authorization: Basic " + login,
                    header,
                    "Content-Length: " + body.length,
                    "\r\n")
                .getBytes(UTF_8));
    socket.getOutputStream().write(body);
    return socket.getInputStream();
  }

  private static int statusOf(InputStream response) throws IOException {
    String[] words = new String(response.readNBytes("HTTP/1.1 200".length()), UTF_8).split(" ", -1);
    if (words.length < 2) {
      throw new IOException("closed without a response");
    }
    return Integer.parseInt(words[1]);
  }

  private Socket dial(InetSocketAddress port) throws IOException {
    if (sockets.size() >= SOCKETS_MAX) {
      sockets.removeFirst().close();
    }
    Socket socket = new Socket();
    sockets.addLast(socket);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(LIMIT_MS);
    socket.connect(port, LIMIT_MS);
    return socket;
  }

  /** Also ends a write to a node that does not read any more. Called by any thread. */
  void disconnect() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
