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
  private static final int FRAMES_PER_CLIENT = 4;

  @Test
  void everyRequestIsEventuallyRead() {
    Seeds.forEach(RequestMemorySimulationTest.class, 500, seed -> simulate(Seeds.random(seed)));
  }

  private static void simulate(Random random) {
    RequestMemory memory = new RequestMemory(LIMIT_BYTES);
    int owners = random.nextInt(1, 4);
    List<Client> clients = new ArrayList<>();
    for (int count = random.nextInt(2, 7); count > 0; count--) {
      clients.add(new Client(memory, random.nextInt(owners), random));
    }

    for (List<Runnable> steps = stepsOf(clients); !steps.isEmpty(); steps = stepsOf(clients)) {
      steps.get(random.nextInt(steps.size())).run();
    }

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
    private int responses;

    Client(RequestMemory requests, int owner, Random random) {
      this.random = random;
      memory = new ConnectionMemory(requests, owner);
      memory.ofKnown(owner, new SharedBudget<String>(Long.MAX_VALUE).claim("user", 0, () -> {}));
      new FrameConnection(
              channel.eventLoop(),
              new ManualClock(1),
              FRAME_BYTES_MAX,
              memory,
              this,
              this::onClosed)
          .attach(channel, null);
      for (int i = 0; i < FRAMES_PER_CLIENT; i++) {
        int length = random.nextInt(1, random.nextBoolean() ? LIMIT_BYTES : FRAME_BYTES_MAX);
        unsent.writeInt(length).writeZero(length);
      }
    }

    void addPossibleSteps(List<Runnable> steps) {
      if (unsent.isReadable() && channel.config().isAutoRead()) {
        steps.add(this::read);
      }
      if (channel.hasPendingTasks()) {
        steps.add(channel::runPendingTasks);
      }
      if (!unansweredLengths.isEmpty()) {
        steps.add(this::respond);
      }
    }

    private void read() {
      int count = Math.min(unsent.readableBytes(), random.nextInt(1, LIMIT_BYTES / 2));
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
      assertThat(responses).as("responses when closed: %s", reason).isEqualTo(FRAMES_PER_CLIENT);
    }
  }
}
