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
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Real connections that compete for too little request memory, with reads, wake-ups and responses
 * in a seeded order. Whatever the order and whatever other clients do:
 *
 * <ul>
 *   <li>The connections never all wait for each other.
 *   <li>A request that fits into its owner's fair share is read within a few checks.
 *   <li>The reserved memory stays below twice the limit and one frame.
 *   <li>Back pressure closes no connection.
 * </ul>
 */
class RequestMemorySimulationTest {
  private static final int LIMIT_BYTES = 10_000;
  private static final int FRAME_BYTES_MAX = 3 * LIMIT_BYTES;
  private static final int LARGE_LIMIT_BYTES = 2 << 20;
  private static final int FRAMES_PER_CLIENT = 4;
  private static final int WAITED_CHECKS_MAX = 4;
  private static final int TRICKLED_REQUESTS = 20;

  @Test
  void everyRequestIsEventuallyRead() {
    Seeds.forEach(RequestMemorySimulationTest.class, 500, seed -> simulate(Seeds.random(seed)));
  }

  @Test
  void hostileOwnersDoNotStopALightOne() {
    Seeds.forEach(RequestMemorySimulationTest.class, 60, seed -> attack(Seeds.random(seed)));
  }

  @Test
  @Tag("pre-merge")
  void anOwnerGetsItsFairShareWhateverOthersDo() {
    Seeds.forEach(RequestMemorySimulationTest.class, 60, seed -> besiege(Seeds.random(seed)));
  }

  @Test
  @Tag("pre-merge")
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
    memory.enforceFairShares();
    Client light = new Client(memory, 0, random, LARGE_LIMIT_BYTES);
    light.send(LARGE_LIMIT_BYTES / 128);
    clients.add(light);
    runWhilePossible(clients, random);

    for (int second = 0; second < 6 && light.responses == 0; second++) {
      memory.enforceFairShares();
      // Owners that hold no more than the light one cannot be told from it, except by their age.
      if (owners <= 32) {
        wave.run();
      }
      runWhilePossible(clients, random);
    }

    assertThat(light.responses).as("responses beside %s hostile owners", owners).isOne();
    clients.forEach(client -> client.channel.finishAndReleaseAll());
  }

  /**
   * The attackers open their connections while there is memory, send more than twice the limit, and
   * replace the connections that they lose. Each connection may get a tiny response every second.
   */
  private static void besiege(Random random) {
    RequestMemory memory = new RequestMemory(LARGE_LIMIT_BYTES);
    int owners = 2 << random.nextInt(9);
    int connections = Math.max(owners, 8 << random.nextInt(8));
    int length =
        Math.min(LARGE_LIMIT_BYTES, (3 << random.nextInt(4)) * LARGE_LIMIT_BYTES / connections);
    int trickled = random.nextBoolean() ? TRICKLED_REQUESTS : 0;
    List<Client> clients = new ArrayList<>();
    IntFunction<Client> connect =
        i -> {
          Client hostile = new Client(memory, 1 + i % owners, random, LARGE_LIMIT_BYTES);
          for (int tiny = 0; tiny < trickled; tiny++) {
            hostile.hold(1, 1);
          }
          return hostile;
        };
    Consumer<Client> fill =
        hostile -> hostile.hold(length, random.nextBoolean() ? length : length - 1);
    IntStream.range(0, connections).mapToObj(connect).forEach(clients::add);
    runWhilePossible(clients, random);
    boolean oneByOne = random.nextBoolean();
    for (int i = 0; i < connections; i++) {
      fill.accept(clients.get(i));
      if (oneByOne) {
        runWhilePossible(clients.subList(i, i + 1), random);
        // The first owners get large grants, as long as they are few.
        if (i < 16) {
          memory.enforceFairShares();
          runWhilePossible(clients.subList(0, i + 1), random);
        }
      }
    }
    int addresses = random.nextInt(2) * 16;
    for (int address = 1; address <= addresses; address++) {
      Client unauthenticated = new Client(memory, -address, random, LARGE_LIMIT_BYTES);
      unauthenticated.hold(65_536, 65_535);
      clients.add(unauthenticated);
    }
    runWhilePossible(clients, random);

    Client victim = new Client(memory, 0, random, LARGE_LIMIT_BYTES);
    clients.add(victim);
    int fairBytes = LARGE_LIMIT_BYTES / (owners + 2);
    for (int request = 1; request <= 3; request++) {
      // A buffer may take a quarter more than its capacity.
      victim.send(random.nextInt(1, fairBytes * 3 / 4));
      runWhilePossible(clients, random);
      for (int check = 0; check < WAITED_CHECKS_MAX && victim.responses < request; check++) {
        memory.enforceFairShares();
        for (int i = 0; i < connections; i++) {
          Client hostile = clients.get(i);
          if (!hostile.channel.isOpen()) {
            hostile.channel.finishAndReleaseAll();
            clients.set(i, connect.apply(i));
            fill.accept(clients.get(i));
          } else if (hostile.responses < trickled && !hostile.unansweredLengths.isEmpty()) {
            hostile.respond();
          }
        }
        runWhilePossible(clients, random);
      }
      assertThat(victim.responses)
          .as("responses beside %s owners with %s connections", owners, connections)
          .isEqualTo(request);
    }

    assertThat(clients.stream().mapToLong(client -> client.reservedBytesMax).max().orElseThrow())
        .as("memory of %s owners with %s connections", owners, connections)
        .isLessThan(
            2L * LARGE_LIMIT_BYTES + Math.max(length, fairBytes) + (addresses + 1) * 65_536L);
    clients.forEach(client -> client.channel.finishAndReleaseAll());
    assertThat(memory.reservedBytes()).isZero();
  }

  /** Requests come faster than they are answered, which is an eighth of the memory a second. */
  private static void press(Random random) {
    RequestMemory memory = new RequestMemory(LARGE_LIMIT_BYTES);
    int owners = 1 << random.nextInt(9);
    int connections = Math.max(owners, 64);
    int length = LARGE_LIMIT_BYTES / 128;
    boolean oneByOne = random.nextBoolean();
    List<Client> clients = new ArrayList<>();
    for (int i = 0; i < connections; i++) {
      Client client = new Client(memory, i % owners, random, LARGE_LIMIT_BYTES);
      client.answered = false;
      for (int frame = 0; frame < FRAMES_PER_CLIENT; frame++) {
        client.send(length);
      }
      clients.add(client);
      if (oneByOne) {
        runWhilePossible(List.of(client), random);
      }
    }

    for (int response = 1; response <= connections * FRAMES_PER_CLIENT; response++) {
      runWhilePossible(clients, random);
      List<Client> due =
          clients.stream().filter(client -> !client.unansweredLengths.isEmpty()).toList();
      due.get(random.nextInt(due.size())).respond();
      if (response % 16 == 0) {
        memory.enforceFairShares();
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
    private final RequestMemory requests;
    private final ConnectionMemory memory;
    private final Random random;
    private final int limitBytes;
    private int sent;
    private int responses;
    private boolean answered = true;
    private boolean hostile;

    /** The most that all clients have held after a read of this one. */
    private long reservedBytesMax;

    /**
     * @param owner negative for a client that does not authenticate
     */
    Client(RequestMemory requests, int owner, Random random, int limitBytes) {
      this.limitBytes = limitBytes;
      this.random = random;
      memory = new ConnectionMemory(requests);
      this.requests = requests;
      FrameConnection connection =
          new FrameConnection(
              channel.eventLoop(), new ManualClock(1), 3 * limitBytes, memory, this, reason -> {});
      connection.attach(channel, null);
      SharedBudget<String>.Claim claim =
          new SharedBudget<String>(Long.MAX_VALUE).claim("user", 0, () -> {});
      if (owner < 0) {
        memory.ofUnauthenticated(claim);
      } else {
        memory.ofKnown(owner, claim);
        memory.evictIfUnfair(reason -> {
          assertThat(hostile).as("evicted: %s", reason).isTrue();
          connection.close(reason);
        });
      }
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
      reservedBytesMax = Math.max(reservedBytesMax, requests.reservedBytes());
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
