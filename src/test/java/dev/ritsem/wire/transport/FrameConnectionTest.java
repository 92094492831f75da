package dev.ritsem.wire.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.testing.ManualClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameConnectionTest {
  private static final long STALL_MS = 30_000;

  /** Whether the receiver takes frames; that of a throttled client does not for a while. */
  private boolean reading = true;

  private boolean framesAreComplete;

  @Test
  void theFramesOfOneOwnerLeaveRoomForOthers() {
    for (int pendingMb : new int[] {8, 20, 60}) {
      RequestMemory requests = new RequestMemory(126 << 20);
      requests.join("user").reserve(pendingMb << 20);
      EmbeddedChannel channel = accepted(requests, new SharedBudget<>(116 << 20));

      channel.writeInbound(Unpooled.buffer().writeInt(100 << 20));
      for (int sentMb = 0;
          sentMb < 99 && channel.isOpen() && channel.config().isAutoRead();
          sentMb++) {
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[1 << 20]));
      }

      assertThat(requests.join("other").hasRoom()).isTrue();
      assertThat(channel.isOpen()).isEqualTo(pendingMb != 20);
      if (pendingMb == 60) {
        assertThat(channel.config().isAutoRead()).as("waits for the responses").isFalse();
      }
      channel.finishAndReleaseAll();
      assertThat(requests.reservedBytes()).isEqualTo(pendingMb << 20);
    }
  }

  @Test
  void framesThatWaitWithFullBuffersDoNotMultiplyWhenMemoryIsShort() {
    RequestMemory requests = new RequestMemory(2 << 20);
    List<EmbeddedChannel> channels = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      channels.add(accepted(requests, new SharedBudget<>(Long.MAX_VALUE)));
      channels.get(i).writeInbound(Unpooled.buffer().writeInt(1 << 20).writeZero(65_536));
    }

    channels.forEach(channel -> channel.writeInbound(Unpooled.buffer().writeByte(1)));

    assertThat(requests.reservedBytes()).isLessThan(3 << 19);
    channels.forEach(EmbeddedChannel::finishAndReleaseAll);
  }

  @Test
  void aFrameThatTakesAChunkOfThePoolIsChargedWithIt() {
    RequestMemory requests = new RequestMemory(126 << 20);
    EmbeddedChannel channel = accepted(requests, new SharedBudget<>(Long.MAX_VALUE));

    channel.writeInbound(Unpooled.buffer().writeInt(2_100_000).writeZero(1_100_000));

    assertThat(requests.reservedBytes()).isEqualTo(4 << 20);
    channel.finishAndReleaseAll();
    assertThat(requests.reservedBytes()).isZero();
  }

  @Test
  void aHugeFrameBeyondItsShareNeedsRoomInTheMemoryBudget() {
    for (int budgetMb : new int[] {8, 64}) {
      EmbeddedChannel channel =
          accepted(new RequestMemory(40 << 20), new SharedBudget<>(budgetMb << 20));

      channel.writeInbound(Unpooled.buffer().writeInt(32 << 20).writeZero(31 << 20));

      assertThat(channel.isOpen()).isEqualTo(budgetMb > 32);
      channel.finishAndReleaseAll();
    }
  }

  /** The old buffer and the new one exist together while the bytes are copied. */
  @Test
  void aHugeFrameIsCopiedOnlyUpToAQuarter() {
    RequestMemory requests = new RequestMemory(126 << 20);
    EmbeddedChannel channel = accepted(requests, new SharedBudget<>(Long.MAX_VALUE));

    channel.writeInbound(Unpooled.buffer().writeInt(20 << 20).writeZero(5 << 20));
    assertThat(requests.reservedBytes()).isEqualTo(5 << 20);

    channel.writeInbound(Unpooled.buffer().writeZero(1));
    assertThat(requests.reservedBytes()).isEqualTo(20 << 20);
    channel.finishAndReleaseAll();
  }

  @Test
  void hugeFramesGrowOneAtATimeWhenMemoryIsFull() {
    RequestMemory requests = new RequestMemory(64 << 20);
    List<EmbeddedChannel> channels = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      channels.add(accepted(requests, new SharedBudget<>(Long.MAX_VALUE)));
      channels.get(i).writeInbound(Unpooled.buffer().writeInt(20 << 20).writeZero(5 << 20));
    }
    RequestMemory.Share other = requests.join("other");
    other.countIncomplete(60 << 20);
    other.reserve(60 << 20);

    channels.forEach(channel -> channel.writeInbound(Unpooled.buffer().writeByte(1)));

    assertThat(requests.reservedBytes()).isEqualTo((60 + 3 * 5 + 20) << 20);
    assertThat(channels).allMatch(EmbeddedChannel::isOpen);
    channels.forEach(EmbeddedChannel::finishAndReleaseAll);
  }

  @Test
  void aHugeFrameDoesNotTakeTheReserveOfLightOwners() {
    RequestMemory requests = new RequestMemory(40 << 20);
    EmbeddedChannel channel = accepted(requests, new SharedBudget<>(Long.MAX_VALUE));
    channel.writeInbound(Unpooled.buffer().writeInt(32 << 20).writeZero(8 << 20));
    RequestMemory.Share other = requests.join("other");
    other.countIncomplete(50 << 20);
    other.reserve(50 << 20);

    channel.writeInbound(Unpooled.buffer().writeByte(1));

    assertThat(channel.isOpen()).isFalse();
    channel.finishAndReleaseAll();
  }

  @Test
  void fullMemoryEndsTheReadsOfTheTurnBetweenFrames() {
    RequestMemory requests = new RequestMemory(2 << 20);
    EmbeddedChannel channel = accepted(requests, new SharedBudget<>(Long.MAX_VALUE));
    requests.join("user").reserve(1 << 20);
    framesAreComplete = true;

    channel.pipeline().fireChannelRead(Unpooled.buffer().writeInt(1).writeByte(0));

    assertThat(channel.config().isAutoRead()).isFalse();
    channel.finishAndReleaseAll();
  }

  @Test
  void unauthenticatedClientsTakeNoRoomFromOthers() {
    RequestMemory requests = new RequestMemory(100);
    ConnectionMemory memory = new ConnectionMemory(requests);
    memory.reserveIncomplete(300);
    assertThat(requests.join("other").hasRoom()).isTrue();

    memory.ofKnown("user", new SharedBudget<String>(1_000).claim("user", 0, () -> {}));

    assertThat(requests.join("other").hasRoom()).isFalse();
    assertThat(requests.reservedBytes()).isEqualTo(300);
  }

  @Test
  void theChargeOfAHandshakeIsGivenBackInFull() {
    SharedBudget<String> budget = new SharedBudget<>(1 << 20);
    ConnectionMemory memory = new ConnectionMemory(new RequestMemory(1 << 20));
    memory.ofUnauthenticated(budget.claim("address", 0, () -> {}));

    memory.lastingObjects(30_000);
    assertThat(budget.used()).isPositive();

    memory.lastingObjects(-28_000);
    assertThat(budget.used()).isZero();
  }

  @Test
  void aClosedConnectionDoesNotWaitForMemory() {
    RequestMemory requests = new RequestMemory(100);
    RequestMemory.Share share = requests.join("user");
    share.reserve(100);
    EmbeddedChannel channel = accepted(requests, new SharedBudget<>(Long.MAX_VALUE));
    channel.writeInbound(Unpooled.buffer().writeByte(0));
    assertThat(channel.config().isAutoRead()).isFalse();
    channel.finishAndReleaseAll();

    share.release(100);

    assertThat(channel.hasPendingTasks()).isFalse();
  }

  @Test
  void aBacklogEndsTheReadsOfTheTurn() {
    EmbeddedChannel channel =
        accepted(new RequestMemory(2 << 20), new SharedBudget<>(Long.MAX_VALUE));
    reading = false;

    channel.pipeline().fireChannelRead(Unpooled.buffer().writeInt(100));

    assertThat(channel.config().isAutoRead()).isFalse();
    channel.finishAndReleaseAll();
  }

  @Test
  void aBacklogIsChargedWithItsBufferUntilItIsTaken() {
    SharedBudget<String> budget = new SharedBudget<>(Long.MAX_VALUE);
    EmbeddedChannel channel = accepted(new RequestMemory(2 << 20), budget);
    long idle = budget.used();
    reading = false;

    channel.writeInbound(Unpooled.buffer(32_768).writeInt(1 << 20));
    assertThat(budget.used()).isEqualTo(idle + 32_768);
    channel.writeInbound(Unpooled.buffer().writeZero(65_532));
    assertThat(budget.used()).isEqualTo(idle + 65_536);

    reading = true;
    channel.pipeline().get(FrameConnection.class).resumeReading();
    assertThat(budget.used()).isEqualTo(idle);
    assertThat(channel.config().isAutoRead()).isTrue();
    channel.finishAndReleaseAll();
  }

  private EmbeddedChannel accepted(RequestMemory requests, SharedBudget<String> budget) {
    EmbeddedChannel channel = new EmbeddedChannel();
    ConnectionMemory memory = new ConnectionMemory(requests);
    FrameConnection connection =
        new FrameConnection(
            channel.eventLoop(),
            new ManualClock(1_000),
            100 << 20,
            memory,
            new PausingReceiver(),
            reason -> {});
    connection.attach(channel, null);
    memory.ofKnown("user", budget.claim("user", 1, () -> connection.drop("no memory")));
    return channel;
  }

  @Test
  void aFrameDoesNotStallWhileTheSocketIsNotRead() {
    ManualClock clock = new ManualClock(1_000);
    EmbeddedChannel channel = new EmbeddedChannel();
    FrameConnection connection =
        new FrameConnection(channel.eventLoop(), clock, 1_000, new PausingReceiver());
    connection.attach(channel, null);
    channel.writeInbound(Unpooled.buffer().writeInt(100).writeByte(1));

    reading = false;
    connection.resumeReading();
    clock.advanceMs(600_000);
    reading = true;
    connection.resumeReading();

    assertThat(isStalled(connection, clock)).isFalse();
    clock.advanceMs(STALL_MS + 1);
    assertThat(isStalled(connection, clock)).isTrue();
    channel.finishAndReleaseAll();
  }

  @Test
  void aFrameThatArrivesByteByByteStallsInTheEnd() {
    ManualClock clock = new ManualClock(1_000);
    EmbeddedChannel channel = new EmbeddedChannel();
    FrameConnection connection =
        new FrameConnection(channel.eventLoop(), clock, 1_000, new PausingReceiver());
    connection.attach(channel, null);
    channel.writeInbound(Unpooled.buffer().writeInt(100).writeByte(1));

    for (int i = 0; i < 4; i++) {
      assertThat(isStalled(connection, clock)).isFalse();
      clock.advanceMs(STALL_MS / 2);
      channel.writeInbound(Unpooled.buffer().writeByte(1));
    }
    clock.advanceMs(STALL_MS / 2);

    assertThat(isStalled(connection, clock)).isTrue();
    channel.finishAndReleaseAll();
  }

  @Test
  void aFailureOfTheReceiverClosesTheConnectionAlsoAfterAPause() {
    EmbeddedChannel channel = new EmbeddedChannel();
    FrameConnection connection =
        new FrameConnection(
            channel.eventLoop(), new ManualClock(1_000), 1_000, new FailingReceiver());
    connection.attach(channel, null);
    reading = false;
    channel.writeInbound(Unpooled.buffer().writeInt(1).writeByte(1));

    reading = true;
    connection.resumeReading();

    assertThat(channel.isOpen()).isFalse();
    channel.finishAndReleaseAll();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDroppedConnectionDoesNotWaitForItsEncryption(boolean isClosingForAFault) {
    EmbeddedChannel channel = new EmbeddedChannel();
    FrameConnection connection =
        new FrameConnection(
            channel.eventLoop(), new ManualClock(1_000), 1_000, new PausingReceiver());
    // TLS keeps a connection open for a while whose client does not read.
    connection.attach(
        channel,
        new ChannelOutboundHandlerAdapter() {
          @Override
          public void close(ChannelHandlerContext context, ChannelPromise promise) {}
        });
    if (isClosingForAFault) {
      connection.close("it has sent garbage");
    } else {
      connection.close();
    }
    assertThat(channel.isOpen()).isTrue();

    connection.drop("it needs too much memory");

    assertThat(channel.isOpen()).isFalse();
    channel.finishAndReleaseAll();
  }

  @Test
  void aReceiverIsNotCalledInTheMiddleOfItsOwnFrame() {
    EmbeddedChannel channel = new EmbeddedChannel();
    RespondingReceiver receiver = new RespondingReceiver(channel);
    receiver.connection.attach(channel, null);

    channel.writeInbound(Unpooled.buffer().writeInt(1).writeByte(1));

    assertThat(receiver.events).containsExactly("response begun", "response ended", "writable");
    channel.finishAndReleaseAll();
  }

  private static boolean isStalled(FrameConnection connection, ManualClock clock) {
    return connection.isStalled(TimeUnit.MILLISECONDS.toNanos(clock.nowMs()), STALL_MS);
  }

  /** Responds in two parts, of which the first is so large that it is flushed at once. */
  private static final class RespondingReceiver implements FrameConnection.Receiver {
    private static final int LARGE_BYTES = 300_000;

    private final List<String> events = new ArrayList<>();
    private final FrameConnection connection;

    RespondingReceiver(EmbeddedChannel channel) {
      connection = new FrameConnection(channel.eventLoop(), new ManualClock(1_000), 1_000, this);
    }

    @Override
    public void onFrame(ByteBuf holder, int start, int length) {
      events.add("response begun");
      connection.sender().write(LARGE_BYTES, part -> part.put(new byte[LARGE_BYTES]));
      connection.sender().write(Integer.BYTES, part -> part.putInt(0));
      events.add("response ended");
    }

    @Override
    public void onWritable() {
      events.add("writable");
    }

    @Override
    public void onClosed(String reason) {
      // The test ends the connection.
    }
  }

  private final class FailingReceiver implements FrameConnection.Receiver {
    @Override
    public boolean wantsFrames() {
      return reading;
    }

    @Override
    public void onFrame(ByteBuf holder, int start, int length) {
      throw new IllegalStateException("broken on purpose");
    }

    @Override
    public void onClosed(String reason) {
      // The test looks at the channel.
    }
  }

  private final class PausingReceiver implements FrameConnection.Receiver {
    @Override
    public boolean wantsFrames() {
      return reading;
    }

    @Override
    public void onFrame(ByteBuf holder, int start, int length) {
      assertThat(framesAreComplete).as("a frame is complete").isTrue();
    }

    @Override
    public void onClosed(String reason) {
      // The test ends the connection.
    }
  }
}
