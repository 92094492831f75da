package dev.ritsem.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.server.RawClient;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.protocol.RequestEncoder;
import dev.ritsem.wire.protocol.ResponseDecoder;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Clients that log in, log in again, send requests and half frames, and close, in any order and
 * without waiting for responses. Each request is served with the permissions of the user who had
 * logged in before it, or not at all; responses keep the order of the requests.
 */
class PipelinedRequestsFuzzTest {
  private static final int SCENARIOS = 300;
  private static final int LONG_SCENARIOS = 30_000;
  private static final int CLIENTS = 3;
  private static final int FRAMES_MAX = 12;

  /** Requests of an earlier scenario may be served late, so each connection has ids of its own. */
  private static final int IDS = 100;

  private static final List<String> USERS = List.of("alice", "bob");

  private static final ManualClock CLOCK = new ManualClock(1_000);
  private static final Served SERVED = new Served();
  private static ExecutorService threads;
  private static LoginServer server;
  private static int connections;

  @BeforeAll
  static void start() throws IOException {
    threads = Executors.newFixedThreadPool(2);
    server =
        new LoginServer(
            Map.of(
                "sasl.enabled.mechanisms",
                "PLAIN",
                "connections.max.reauth.ms",
                "3600000",
                "listener.name.inside.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required"
                    + " user_alice=\"alice\" user_bob=\"bob\";"),
            (user, mechanism) -> null,
            CLOCK,
            2,
            threads,
            SERVED);
  }

  @AfterAll
  static void stop() {
    server.close();
    threads.shutdown();
  }

  @Test
  @Timeout(120)
  @Tag("pre-merge")
  void requestsHaveThePermissionsOfTheirUser() {
    Seeds.forEach(PipelinedRequestsFuzzTest.class, SCENARIOS, PipelinedRequestsFuzzTest::tell);
  }

  @Test
  @Tag("nightly")
  @Timeout(1_800)
  void requestsHaveThePermissionsOfTheirUserInManyMoreScenarios() {
    Seeds.forEach(PipelinedRequestsFuzzTest.class, LONG_SCENARIOS, PipelinedRequestsFuzzTest::tell);
  }

  /** Some clients at the same time, whose bytes arrive in pieces. */
  private static void tell(long seed) {
    Random random = Seeds.random(seed);
    SERVED.users.clear();
    List<Client> clients = new ArrayList<>();
    try {
      for (int i = 0; i < CLIENTS; i++) {
        clients.add(new Client(i, random));
      }
      List<Client> sending = new ArrayList<>(clients);
      while (!sending.isEmpty()) {
        Client next = sending.get(random.nextInt(sending.size()));
        if (!next.sendPiece(random)) {
          sending.remove(next);
        }
      }
      for (Client client : clients) {
        client.check();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      clients.forEach(Client::close);
    }
  }

  /** A request that must be answered, with its user; null for requests of the login. */
  private record Expected(ApiKeys api, int id, @Nullable String user) {}

  /** A connection with all that it is going to send, and what has to come back. */
  private static final class Client {
    private final RawClient socket = server.connect();
    private final ByteBuffer bytes = ByteBuffer.allocate(64 * 1024);
    private final List<Expected> expected = new ArrayList<>();
    private final int firstId;
    private final boolean leavesEarly;

    // The state of a correct server.
    private @Nullable String user;
    private boolean choosing = true;
    private boolean checking;
    private boolean renewed;
    private boolean closed;

    Client(int number, Random random) throws IOException {
      firstId = connections++ * IDS;
      int frames = 1 + random.nextInt(FRAMES_MAX);
      // Most clients begin as they should: otherwise few would get far.
      boolean honest = random.nextInt(5) > 0;
      for (int i = 0; i < frames; i++) {
        int id = firstId + i;
        int kind = honest && i < 2 ? i : random.nextInt(8);
        switch (kind) {
          case 0 -> handshake(id);
          case 1 -> login(id, USERS.get(number % 2), random.nextInt(20) > 0);
          case 2 -> login(id, USERS.get(random.nextInt(2)), random.nextInt(5) > 0);
          default -> request(id);
        }
      }
      if (random.nextInt(4) == 0) {
        // Half a frame, which is never served.
        put(ApiKeys.METADATA, 9, firstId + frames, new MetadataRequestData());
        bytes.position(bytes.position() - 1);
      }
      leavesEarly = random.nextInt(10) == 0;
      bytes.flip();
    }

    private void put(ApiKeys api, int version, int id, ApiMessage body) {
      bytes.put(RequestEncoder.encode(api, (short) version, id, "client", body));
    }

    private void expect(ApiKeys api, int id, @Nullable String of) {
      if (!closed) {
        expected.add(new Expected(api, id, of));
      }
    }

    private void handshake(int id) {
      put(ApiKeys.SASL_HANDSHAKE, 1, id, new SaslHandshakeRequestData().setMechanism("PLAIN"));
      if (checking) {
        closed = true;
      }
      expect(ApiKeys.SASL_HANDSHAKE, id, null);
      // The clock stands still, and a client may authenticate again only once a second.
      if (choosing || !renewed) {
        renewed = !choosing;
        choosing = false;
        checking = true;
      }
    }

    private void login(int id, String name, boolean knowsPassword) {
      String message = "\0" + name + "\0" + (knowsPassword ? name : "guess");
      put(
          ApiKeys.SASL_AUTHENTICATE,
          1,
          id,
          new SaslAuthenticateRequestData().setAuthBytes(message.getBytes(StandardCharsets.UTF_8)));
      if (choosing) {
        closed = true;
      }
      expect(ApiKeys.SASL_AUTHENTICATE, id, null);
      if (checking) {
        closed |= !knowsPassword || (user != null && !user.equals(name));
        user = name;
        checking = false;
      }
    }

    private void request(int id) {
      put(ApiKeys.METADATA, 9, id, new MetadataRequestData());
      if (choosing || checking) {
        closed = true;
      }
      expect(ApiKeys.METADATA, id, user);
    }

    /** Sends a part of what is left; false after the last one. */
    boolean sendPiece(Random random) throws IOException {
      int length = Math.min(bytes.remaining(), 1 + random.nextInt(400));
      ByteBuffer piece = bytes.slice(bytes.position(), length);
      bytes.position(bytes.position() + length);
      try {
        socket.sendBytes(piece);
      } catch (SocketException e) {
        assertThat(closed).as("the server may close the connection").isTrue();
        return false;
      }
      return bytes.hasRemaining();
    }

    void check() throws IOException {
      int answered = 0;
      try {
        while (!leavesEarly && (closed || answered < expected.size())) {
          int id = ResponseDecoder.correlationId(socket.receiveFrame());
          assertThat(answered).as("request %d has a response", id).isLessThan(expected.size());
          assertThat(id).as("the next response").isEqualTo(expected.get(answered).id());
          answered++;
        }
      } catch (EOFException | SocketException e) {
        assertThat(closed).as("the server closed the connection after %d", answered).isTrue();
      }
      SERVED.users.forEach((id, served) -> {
        if (id / IDS == firstId / IDS) {
          assertThat(expected)
              .as("request %d served for %s", id, served)
              .contains(new Expected(ApiKeys.METADATA, id, served));
        }
      });
    }

    void close() {
      try {
        socket.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Answers each third request later, on another thread, and notes whose it is then. */
  private static final class Served implements RequestHandler<MetadataRequestData> {
    private final Map<Integer, String> users = new ConcurrentHashMap<>();

    @Override
    public void handle(MetadataRequestData request, RequestContext context, Reply reply) {
      Runnable answer =
          () -> {
            users.put(context.correlationId(), context.principal().getName());
            reply.send(new MetadataResponseData());
          };
      if (context.correlationId() % IDS % 3 == 0) {
        threads.execute(answer);
      } else {
        answer.run();
      }
    }
  }
}
