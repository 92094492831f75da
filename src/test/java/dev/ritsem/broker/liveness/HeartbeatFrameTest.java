package dev.ritsem.broker.liveness;

import static dev.ritsem.broker.liveness.SessionFixture.broker;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.liveness.HeartbeatFrame.Greeting;
import dev.ritsem.broker.liveness.HeartbeatFrame.MalformedException;
import dev.ritsem.broker.metadata.broker.NodeRoom;
import dev.ritsem.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class HeartbeatFrameTest {
  private static final VoterStatus STATUS = new VoterStatus(broker(3), 7, 1L << 40, true);

  @Test
  void framesOfBrokersAreUnchanged() {
    Greeting greeting = new Greeting(broker(3), "5L6g3nShT-eMCtK--X86sw", broker(4), -42);
    assertThat(
            HeartbeatFrame.readGreeting(framed(to -> HeartbeatFrame.writeGreeting(to, greeting))))
        .isEqualTo(greeting);
    for (boolean flag : new boolean[] {false, true}) {
      HeartbeatReplyToken token = flag ? new HeartbeatReplyToken(-5, 6) : null;
      SessionHeartbeat heartbeat = heartbeat(flag, token);
      assertThat(
              HeartbeatFrame.readHeartbeat(
                  framed(to -> HeartbeatFrame.writeHeartbeat(to, heartbeat))))
          .isEqualTo(heartbeat);
    }
  }

  @Test
  void framesOfVotersAreUnchanged() {
    HeartbeatFrame.readWelcome(framed(HeartbeatFrame::writeWelcome));
    for (HeartbeatResponse response :
        List.of(
            new HeartbeatResponse(9, STATUS, null),
            response(ErrorCode.NONE, null, true),
            response(ErrorCode.STALE_BROKER_EPOCH, "it is über", false))) {
      assertThat(
              HeartbeatFrame.readResponse(framed(to -> HeartbeatFrame.writeResponse(to, response))))
          .isEqualTo(response);
    }
  }

  @Test
  void theLongestFramesFit() {
    HeartbeatResponse wordy = response(ErrorCode.UNKNOWN_SERVER_ERROR, "ü".repeat(10_000), true);
    Greeting odd = new Greeting(broker(3), "x".repeat(10_000), broker(4), 42);

    assertThat(framed(to -> HeartbeatFrame.writeResponse(to, wordy)).remaining())
        .isLessThan(HeartbeatFrame.BYTES_MAX);
    assertThat(framed(to -> HeartbeatFrame.writeGreeting(to, odd)).remaining())
        .isLessThan(HeartbeatFrame.BYTES_MAX);
  }

  @Test
  void hostileBytesCauseOnlyAMalformedFrame() {
    Seeds.forEach(
        HeartbeatFrameTest.class,
        2_000,
        seed -> {
          Random random = Seeds.random(seed);
          byte[] bytes = new byte[random.nextInt(80)];
          random.nextBytes(bytes);
          if (bytes.length > 0 && random.nextBoolean()) {
            bytes[0] = (byte) List.of(1, 16, 17, 18).get(random.nextInt(4)).intValue();
          }
          tolerate(() -> HeartbeatFrame.readGreeting(ByteBuffer.wrap(bytes)));
          tolerate(() -> HeartbeatFrame.readWelcome(ByteBuffer.wrap(bytes)));
          tolerate(() -> HeartbeatFrame.readHeartbeat(ByteBuffer.wrap(bytes)));
          tolerate(() -> HeartbeatFrame.readResponse(ByteBuffer.wrap(bytes)));
        });
    assertThatThrownBy(() -> HeartbeatFrame.readHeartbeat(ByteBuffer.allocate(0)))
        .isInstanceOf(MalformedException.class);
    assertThatThrownBy(() -> HeartbeatFrame.readWelcome(ByteBuffer.wrap(new byte[] {18, 0})))
        .hasMessageContaining("1 trailing bytes after a welcome");
  }

  private static void tolerate(Runnable reading) {
    try {
      reading.run();
    } catch (MalformedException expected) {
      assertThat(expected).hasMessageMatching("(malformed \\w+:|\\d+ trailing bytes after).*");
    }
  }

  private static SessionHeartbeat heartbeat(boolean flag, @Nullable HeartbeatReplyToken token) {
    return new SessionHeartbeat(
        broker(2),
        11,
        -12,
        13,
        14,
        flag,
        !flag,
        new BrokerCondition(15, 16, flag, Set.of(broker(1), broker(7)), new NodeRoom(-17, 19), 18),
        token);
  }

  private static HeartbeatResponse response(
      ErrorCode error, @Nullable String message, boolean flag) {
    return new HeartbeatResponse(
        8,
        STATUS,
        new HeartbeatResponse.FromController(
            error, message, flag, !flag, 77, new HeartbeatReplyToken(1, 2)));
  }

  private static ByteBuffer framed(Consumer<ByteBuffer> writer) {
    ByteBuffer bytes = ByteBuffer.allocate(HeartbeatFrame.BYTES_MAX);
    writer.accept(bytes);
    bytes.flip();
    assertThat(bytes.getInt()).isEqualTo(bytes.remaining());
    return bytes;
  }
}
