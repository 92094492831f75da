package dev.ritsem.wire.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Real connections that compete for too little request memory, with reads, wake-ups and responses
 * in a seeded order. Whatever the order, the connections must never all wait for each other.
 */
class RequestMemorySimulationTest {
  private static final int LIMIT_BYTES = 10_000;
  private static final int FRAME_BYTES_MAX = 3 * LIMIT_BYTES;
  private static final int LARGE_LIMIT_BYTES = 2 << 20;
  private static final int FRAMES_PER_CLIENT = 4;

  @Test
  void everyRequestIsEventuallyRead() {
    Seeds.forEach(RequestMemorySimulationTest.class, 500, seed -> simulate(Seeds.random(seed)));
  }

  @Test
  void hostileOwnersDoNotStopALightOne() {
    Seeds.forEach(RequestMemorySimulationTest.class, 60, seed -> attack(Seeds.random(seed)));
  }

  @Test
  void heavyOwnersUnderBackPressureKeepTheirConnections() {
    Seeds.forEach(RequestMemorySimulationTest.class, 20, seed -> press(Seeds.random(seed)));
  }

  /**
   * The attackers never finish their frames, or never get responses. Heavy ones come again and
   * again.
   */
  private static void attack(Random random) {
    RequestMemory memory = new RequestMemory(LARGE_LIMIT_BYTES);
    int owners = 2 << random.nextInt(7);
    List<Client> clients = new ArrayList<>();
    Runnable wave =
        () -> {
          for (int owner = 1; owner <= owners; owner++) {
            int length = random.nextInt(LARGE_LIMIT_BYTES, 3 * LARGE_LIMIT_BYTES / 2) / owners;
            Client hostile = new Client(memory, owner, random, LARGE_LIMIT_BYTES);
            hostile.hold(length, random.nextBoolean() ? length : length - 1);
            clients.add(hostile);
          }
          runWhilePossible(clients, random);
        };
    wave.run();
    memory.evictStuck();
    Client light = new Client(memory, 0, random, LARGE_LIMIT_BYTES);
    light.send(LARGE_LIMIT_BYTES / 128);
    clients.add(light);
    runWhilePossible(clients, random);

    for (int second = 0; second < 6 && light.responses == 0; second++) {
      memory.evictStuck();
      // Owners that hold no more than the light one cannot be told from it, except by their age.
      if (owners <= 32) {
        wave.run();
      }
      runWhilePossible(clients, random);
    }

    assertThat(light.responses).as("responses beside %s hostile owners", owners).isOne();
    clients.forEach(client -> client.channel.finishAndReleaseAll());
  }

  /** Requests come faster than they are answered, which is an eighth of the memory a second. */
  private static void press(Random random) {
    RequestMemory memory = new RequestMemory(LARGE_LIMIT_BYTES);
    int owners = 1 << random.nextInt(7);
    int length = LARGE_LIMIT_BYTES / 128;
    List<Client> clients = new ArrayList<>();
    for (int i = 0; i < 64; i++) {
      Client client = new Client(memory, i % owners, random, LARGE_LIMIT_BYTES);
      client.answered = false;
      for (int frame = 0; frame < FRAMES_PER_CLIENT; frame++) {
        client.send(length);
      }
      clients.add(client);
    }

    for (int response = 1; response <= 64 * FRAMES_PER_CLIENT; response++) {
      runWhilePossible(clients, random);
      List<Client> due =
          clients.stream().filter(client -> !client.unansweredLengths.isEmpty()).toList();
      due.get(random.nextInt(due.size())).respond();
      if (response % 16 == 0) {
        memory.evictStuck();
      }
    }

    assertThat(memory.reservedBytes()).isZero();
    clients.forEach(client -> client.channel.finishAndReleaseAll());
  }

  private static void runWhilePossible(List<Client> clients, Random random) {
    for (List<Runnable> steps = stepsOf(clients); !steps.isEmpty(); steps = stepsOf(clients)) {
      steps.get(random.nextInt(steps.size())).run();
    }
  }

  private static void simulate(Random random) {
    RequestMemory memory = new RequestMemory(LIMIT_BYTES);
    int owners = random.nextInt(1, 4);
    List<Client> clients = new ArrayList<>();
    for (int count = random.nextInt(2, 7); count > 0; count--) {
      Client client = new Client(memory, random.nextInt(owners), random, LIMIT_BYTES);
      for (int i = 0; i < FRAMES_PER_CLIENT; i++) {
        client.send(random.nextInt(1, random.nextBoolean() ? LIMIT_BYTES : FRAME_BYTES_MAX));
      }
      clients.add(client);
    }

    runWhilePossible(clients, random);

    assertThat(clients.stream().map(client -> client.responses))
        .as("responses per client when nothing can make progress")
        .containsOnly(FRAMES_PER_CLIENT);
    assertThat(memory.reservedBytes()).isZero();
    clients.forEach(client -> client.channel.finishAndReleaseAll());
  }

  private static List<Runnable> stepsOf(List<Client> clients) {
    List<Runnable> steps = new ArrayList<>();
    clients.forEach(client -> client.addPossibleSteps(steps));
    return steps;
  }

  /** The server's end of one connection, and the bytes that its client has yet to deliver. */
  private static final class Client implements FrameConnection.Receiver {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ByteBuf unsent = Unpooled.buffer();
    private final Deque<Integer> unansweredLengths = new ArrayDeque<>();
    private final ConnectionMemory memory;
    private final Random random;
    private final int limitBytes;
    private int sent;
    private int responses;
    private boolean answered = true;
    private boolean hostile;

    Client(RequestMemory requests, int owner, Random random, int limitBytes) {
      this.limitBytes = limitBytes;
      this.random = random;
      memory = new ConnectionMemory(requests, owner);
      memory.ofKnown(owner, new SharedBudget<String>(Long.MAX_VALUE).claim("user", 0, () -> {}));
      FrameConnection connection =
          new FrameConnection(
              channel.eventLoop(), new ManualClock(1), 3 * limitBytes, memory, this, reason -> {});
      connection.attach(channel, null);
      memory.evictIfStuck(
          reason -> {
            assertThat(hostile).as("evicted: %s", reason).isTrue();
            connection.close(reason);
          });
      connection.resumeReading();
    }

    void send(int length) {
      unsent.writeInt(length).writeZero(length);
      sent++;
    }

    void hold(int length, int sentBytes) {
      unsent.writeInt(length).writeZero(sentBytes);
      hostile = true;
      answered = false;
    }

    void addPossibleSteps(List<Runnable> steps) {
      if (unsent.isReadable() && channel.isOpen() && channel.config().isAutoRead()) {
        steps.add(this::read);
      }
      if (channel.hasPendingTasks()) {
        steps.add(channel::runPendingTasks);
      }
      if (answered && !unansweredLengths.isEmpty()) {
        steps.add(this::respond);
      }
    }

    private void read() {
      int count =
          Math.min(unsent.readableBytes(), random.nextInt(1, Math.min(limitBytes / 2, 32_768)));
      channel.writeInbound(unsent.readRetainedSlice(count));
    }

    private void respond() {
      memory.release(unansweredLengths.remove());
      responses++;
    }

    @Override
    public void onFrame(ByteBuf holder, int start, int length) {
      memory.reserve(length);
      unansweredLengths.add(length);
    }

    @Override
    public void onClosed(String reason) {
      if (hostile) {
        unansweredLengths.forEach(memory::release);
        unansweredLengths.clear();
      } else {
        assertThat(responses).as("responses when closed: %s", reason).isEqualTo(sent);
      }
    }
  }
}
