package dev.ritsem.broker.server.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.server.handler.ClosableConnection;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShareSessionsTest {
  private static final List<SharePartitionKey> MANY =
      IntStream.range(0, ShareSession.PARTITIONS_MAX)
          .mapToObj(partition -> new SharePartitionKey("g", new TopicId(1, 1), partition))
          .toList();

  @SuppressWarnings("NullAway") // no partition is loaded
  private final ShareSessions sessions = new ShareSessions(new SharePartitions(null), 2_000);

  private final ClosableConnection connection = new ClosableConnection();

  @Test
  void allSessionsTogetherHaveAtMostAMillionPartitions() {
    ShareSession first = openWithMany("first");
    IntStream.range(1, 100).forEach(i -> openWithMany("member-" + i));

    assertThatThrownBy(() -> openWithMany("late"))
        .isInstanceOfSatisfying(
            WireException.class,
            refusal ->
                assertThat(refusal.error()).isEqualTo(ErrorCode.SHARE_SESSION_LIMIT_REACHED));
    sessions.add(first, MANY);
    assertThat(first.hasEnded()).as("it names no new partition").isFalse();

    sessions.end(first);
    assertThat(openWithMany("late").partitions()).hasSameSizeAs(MANY);
  }

  private ShareSession openWithMany(String memberId) {
    ShareSession session = sessions.open("g", memberId, connection);
    sessions.add(session, MANY);
    return session;
  }
}
