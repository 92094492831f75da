package dev.ritsem.broker.replication.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import java.nio.ByteBuffer;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Test;

class PeerHandshakeTest {
  private static final BrokerId LEADER = new BrokerId(1);
  private static final FollowerId FOLLOWER = new FollowerId(new BrokerId(2), 77);
  private static final long UID = 42;
  private static final BiPredicate<BrokerId, Long> IS_NODE = (broker, uid) -> uid == UID;

  @Test
  void aRequestIsReadAsItWasWritten() {
    PeerHandshake.Request request =
        PeerHandshake.readRequest(PeerHandshake.request("the-cluster", LEADER, FOLLOWER, UID, 3));

    assertThat(request)
        .isEqualTo(
            new PeerHandshake.Request(
                0, "the-cluster", LEADER, FOLLOWER, UID, (short) 3, (short) 5, (short) 5));
    assertThat(PeerHandshake.answer(request, "the-cluster", LEADER, IS_NODE))
        .isEqualTo(new PeerHandshake.Response(0, ErrorCode.NONE, (short) 5));
  }

  @Test
  void anotherClusterBrokerOrVersionHasItsOwnError() {
    PeerHandshake.Request request =
        PeerHandshake.readRequest(PeerHandshake.request("the-cluster", LEADER, FOLLOWER, UID, 0));

    assertThat(PeerHandshake.answer(request, "another", LEADER, IS_NODE).error())
        .isEqualTo(ErrorCode.INCONSISTENT_CLUSTER_ID);
    assertThat(PeerHandshake.answer(request, "the-cluster", new BrokerId(9), IS_NODE).error())
        .isEqualTo(ErrorCode.BROKER_NOT_AVAILABLE);
    PeerHandshake.Request newer =
        new PeerHandshake.Request(
            5, "the-cluster", LEADER, FOLLOWER, UID, (short) 0, (short) 1, (short) 2);
    assertThat(PeerHandshake.answer(newer, "the-cluster", LEADER, IS_NODE))
        .isEqualTo(new PeerHandshake.Response(5, ErrorCode.UNSUPPORTED_VERSION, (short) 0));
  }

  @Test
  void theHighestCommonVersionIsChosen() {
    PeerHandshake.Request wider =
        new PeerHandshake.Request(5, "c", LEADER, FOLLOWER, UID, (short) 0, (short) 0, (short) 9);
    assertThat(PeerHandshake.answer(wider, "c", LEADER, IS_NODE).version())
        .isEqualTo(PeerHandshake.HIGHEST_VERSION);
  }

  @Test
  void aResponseIsReadAsItWasWrittenAndNeverAVersionThatWasNotOffered() {
    PeerHandshake.Response response =
        new PeerHandshake.Response(4, ErrorCode.INCONSISTENT_CLUSTER_ID, (short) 0);
    assertThat(PeerHandshake.readResponse(bytes(response))).isEqualTo(response);

    ByteBuffer strange =
        bytes(
            new PeerHandshake.Response(
                4, ErrorCode.NONE, (short) (PeerHandshake.HIGHEST_VERSION + 1)));
    assertThatThrownBy(() -> PeerHandshake.readResponse(strange))
        .isInstanceOf(PeerProtocolException.class);
  }

  @Test
  void aRequestOfTheWrongLengthIsRejected() {
    ByteBuffer request = PeerHandshake.request("the-cluster", LEADER, FOLLOWER, UID, 0);
    for (int length = 0; length < request.limit(); length++) {
      ByteBuffer cut = request.duplicate().limit(length);
      assertThatThrownBy(() -> PeerHandshake.readRequest(cut))
          .isInstanceOf(PeerProtocolException.class);
    }
    ByteBuffer longer = ByteBuffer.allocate(request.limit() + 1).put(request).position(0);
    assertThatThrownBy(() -> PeerHandshake.readRequest(longer))
        .isInstanceOf(PeerProtocolException.class);
    ByteBuffer manyConnections = PeerHandshake.request("the-cluster", LEADER, FOLLOWER, UID, 64);
    assertThatThrownBy(() -> PeerHandshake.readRequest(manyConnections))
        .isInstanceOf(PeerProtocolException.class);
  }

  private static ByteBuffer bytes(PeerHandshake.Response response) {
    ByteBuffer bytes = ByteBuffer.allocate(PeerHandshake.RESPONSE_BYTES);
    PeerHandshake.writeResponse(bytes, response);
    return bytes.flip();
  }
}
