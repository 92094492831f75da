package dev.ritsem.broker.server;

import static dev.ritsem.broker.server.ArteryFrame.textOf;
import static dev.ritsem.broker.server.RemotingFrames.FRAME_BYTES_MAX;
import static dev.ritsem.broker.server.RemotingRooms.CONNECTIONS_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.CapturedLog;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.transport.BoundedLog;
import dev.ritsem.wire.transport.ClientNetwork;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.helpers.NOPLogger;

/** Connections without TLS, with their rooms and their stream. */
class RemotingFramesTest {
  private static final String SHARED = "127.0.0.1";

  private final ManualClock clock = new ManualClock(0);
  private final RemotingRooms rooms = new RemotingRooms(RemotingRooms.BYTES_MIN, clock);
  private final BoundedLog refusals = new BoundedLog(NOPLogger.NOP_LOGGER, clock);
  private final EmbeddedChannel timers = new EmbeddedChannel();
  private final RemotingStream stream =
      new RemotingStream("AKKA\2", timers.eventLoop(), this::dial);
  private final List<EmbeddedChannel> links = new ArrayList<>();
  private boolean isRefused;

  @ParameterizedTest
  @ValueSource(ints = {FRAME_BYTES_MAX + 1, Integer.MAX_VALUE, -1})
  void refusesALongFrameHoweverTheBytesArrive(int length) {
    EmbeddedChannel channel = connect(SHARED, Unpooled.buffer());
    ByteBuf bytes = frame("abc").writeIntLE(length);
    while (bytes.isReadable()) {
      assertThat(channel.isOpen()).isTrue();
      channel.writeInbound(Unpooled.copiedBuffer(bytes.readSlice(1)));
    }

    assertThat(channel.isOpen()).isFalse();
    assertThat(passed()).isEqualTo("AKKA\2" + textOf("abc"));
  }

  @Test
  void remotingGetsOnlyCompleteFramesOverOneLink() {
    ByteBuf split = frame("cd");
    EmbeddedChannel first =
        connect(SHARED, frame("a").writeBytes(split, split.readableBytes() - 1));
    connect(SHARED, frame("b"));
    first.writeInbound(split);

    assertThat(links).hasSize(1);
    assertThat(passed()).isEqualTo("AKKA\2" + textOf("a") + textOf("b") + textOf("cd"));
  }

  @Test
  void framesWaitInTurnAndWithinTheLimitWhileRemotingIsBusy() {
    EmbeddedChannel node = connect(SHARED, Unpooled.buffer());
    setWritable(false);
    node.writeInbound(frame("a"));
    List<EmbeddedChannel> flood =
        flood(20, frame("x".repeat(Integer.BYTES + FRAME_BYTES_MAX - textOf("").length())));

    assertThat(node.config().isAutoRead()).isFalse();
    assertThat(passed()).isEqualTo("AKKA\2");
    assertThat(flood).filteredOn(EmbeddedChannel::isOpen).hasSizeBetween(1, 4);
    setWritable(true);
    assertThat(passed()).startsWith(textOf("a"));
    assertThat(node.config().isAutoRead()).isTrue();
  }

  @Test
  void incompleteFramesOfNewConnectionsDoNotDisplaceALargerOneOfANode() {
    EmbeddedChannel node = establish();
    node.writeInbound(incomplete(FRAME_BYTES_MAX));

    List<EmbeddedChannel> flood = flood(100, incomplete(FRAME_BYTES_MAX / 8));
    flood(100, frame("a").writeBytes(incomplete(FRAME_BYTES_MAX / 8)));

    assertThat(flood).filteredOn(EmbeddedChannel::isOpen).hasSizeBetween(1, 32);
    assertThat(node.isOpen()).isTrue();
  }

  @Test
  void theHeaviestAddressLosesItsIncompleteFrames() {
    EmbeddedChannel other = connect("127.0.0.2", incomplete(FRAME_BYTES_MAX / 2));

    flood(100, incomplete(FRAME_BYTES_MAX / 8));

    assertThat(other.isOpen()).isTrue();
  }

  @Test
  void silentConnectionsDoNotDisplaceAHundredNodesThatHaveJustConnected() {
    List<EmbeddedChannel> nodes = flood(200, frame("a"));

    List<EmbeddedChannel> flood = flood(CONNECTIONS_MAX + 1, Unpooled.buffer());

    assertThat(flood).filteredOn(EmbeddedChannel::isOpen).hasSize(CONNECTIONS_MAX);
    assertThat(nodes).allMatch(EmbeddedChannel::isOpen);
  }

  @Test
  void recentConnectionsDisplaceTheIdlestOfTheirKind() {
    EmbeddedChannel node = establish();
    List<EmbeddedChannel> flood = flood(CONNECTIONS_MAX, frame("a"));
    flood.get(0).writeInbound(frame("b"));

    EmbeddedChannel newest = connect(SHARED, frame("a"));

    assertThat(flood).filteredOn(one -> !one.isOpen()).containsExactly(flood.get(1));
    assertThat(List.of(node, newest)).allMatch(EmbeddedChannel::isOpen);
  }

  @Test
  void aFrameHasATimeLimitButAPauseBetweenFramesHasNone() {
    EmbeddedChannel silent = connect(SHARED, Unpooled.buffer());
    EmbeddedChannel idle = connect(SHARED, frame("a"));
    EmbeddedChannel trickling = connect(SHARED, frame("a").writeIntLE(100));

    for (EmbeddedChannel channel : List.of(silent, idle, trickling)) {
      advance(channel, RemotingFrames.FRAME_LIMIT.dividedBy(2));
    }
    trickling.writeInbound(Unpooled.buffer().writeZero(1));
    for (EmbeddedChannel channel : List.of(silent, idle, trickling)) {
      advance(channel, RemotingFrames.FRAME_LIMIT.dividedBy(2));
    }

    assertThat(List.of(silent, idle, trickling))
        .filteredOn(EmbeddedChannel::isOpen)
        .containsExactly(idle);
  }

  @Test
  void theEndOfTheLinkClosesItsConnectionsAndTheNextOneFollowsAfterAPause() {
    EmbeddedChannel before = connect(SHARED, frame("a"));

    links.get(0).close().syncUninterruptibly();
    connect(SHARED, frame("b"));

    assertThat(before.isOpen()).isFalse();
    assertThat(links).hasSize(1);
    advance(timers, RemotingStream.REDIAL_PAUSE);
    assertThat(passed()).isEqualTo("AKKA\2" + textOf("b"));
  }

  @Test
  void anInvalidHeaderClosesOnlyItsConnection() {
    EmbeddedChannel node = connect(SHARED, frame("a"));
    ByteBuf invalid = ArteryFrame.to(ArteryFrame.ACTOR + "#x").envelope(new byte[0]);

    EmbeddedChannel attacker = connect(SHARED, frame("b").writeBytes(ArteryFrame.framed(invalid)));

    assertThat(attacker.isOpen()).isFalse();
    assertThat(node.isOpen()).isTrue();
    assertThat(passed()).isEqualTo("AKKA\2" + textOf("a"));
  }

  @Test
  void theEndsOfLinksAreLoggedRarely() {
    try (CapturedLog log = new CapturedLog(RemotingStream.class.getName())) {
      connect(SHARED, frame("a"));
      endLinkAndRedial();
      endLinkAndRedial();
      assertThat(log.lines()).singleElement().asString().contains("ordinary messages 1 time(s)");

      advance(timers, RemotingStream.WARNING_INTERVAL);
      endLinkAndRedial();

      assertThat(log.lines()).hasSize(2).last().asString().contains("2 time(s)");
    }
  }

  private void endLinkAndRedial() {
    links.getLast().close().syncUninterruptibly();
    connect(SHARED, frame("a"));
    advance(timers, RemotingStream.REDIAL_PAUSE);
  }

  @Test
  void aFailureToDialIsNotFinal() {
    isRefused = true;
    EmbeddedChannel refused = connect(SHARED, Unpooled.buffer());
    timers.runPendingTasks();
    isRefused = false;

    connect(SHARED, frame("a"));
    advance(timers, RemotingStream.REDIAL_PAUSE);

    assertThat(refused.isOpen()).isFalse();
    assertThat(passed()).isEqualTo("AKKA\2" + textOf("a"));
  }

  private ChannelFuture dial(ChannelHandler handler) {
    if (isRefused) {
      return new EmbeddedChannel().close().channel().newFailedFuture(new ConnectException());
    }
    EmbeddedChannel link = new EmbeddedChannel(handler);
    links.add(link);
    return link.newSucceededFuture();
  }

  private void setWritable(boolean isWritable) {
    links.get(0).unsafe().outboundBuffer().setUserDefinedWritability(1, isWritable);
    links.get(0).runPendingTasks();
  }

  /** What remoting has got over the newest link since the last call. */
  private String passed() {
    EmbeddedChannel link = links.getLast();
    StringBuilder text = new StringBuilder();
    for (ByteBuf bytes = link.readOutbound(); bytes != null; bytes = link.readOutbound()) {
      text.append(bytes.toString(StandardCharsets.US_ASCII));
      bytes.release();
    }
    return text.toString();
  }

  private EmbeddedChannel establish() {
    EmbeddedChannel node = connect(SHARED, frame("a"));
    clock.advanceMs(RemotingRooms.PROBATION.toMillis());
    node.writeInbound(frame("b"));
    return node;
  }

  private List<EmbeddedChannel> flood(int count, ByteBuf bytes) {
    return Stream.generate(() -> connect(SHARED, bytes.retainedSlice())).limit(count).toList();
  }

  private EmbeddedChannel connect(String from, ByteBuf bytes) {
    EmbeddedChannel channel = new EmbeddedChannel();
    ClientNetwork client = ClientNetwork.of(new InetSocketAddress(from, 0).getAddress());
    channel.pipeline().addLast(new RemotingFrames(channel, client, stream, rooms, refusals));
    channel.writeInbound(bytes);
    return channel;
  }

  private static void advance(EmbeddedChannel channel, Duration time) {
    channel.advanceTimeBy(time.toMillis(), TimeUnit.MILLISECONDS);
    channel.runPendingTasks();
  }

  private static ByteBuf frame(String text) {
    return ArteryFrame.of(text);
  }

  private static ByteBuf incomplete(int bytes) {
    return Unpooled.buffer().writeIntLE(FRAME_BYTES_MAX).writeZero(bytes - Integer.BYTES);
  }
}
