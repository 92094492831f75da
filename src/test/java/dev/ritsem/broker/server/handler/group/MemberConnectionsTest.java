package dev.ritsem.broker.server.handler.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.coordinator.group.type.MemberDisconnected;
import dev.ritsem.broker.server.handler.ClosableConnection;
import dev.ritsem.broker.server.handler.RecordedGroups;
import org.junit.jupiter.api.Test;

class MemberConnectionsTest {
  private final RecordedGroups groups = new RecordedGroups();
  private final MemberConnections connections = new MemberConnections(groups.coordinator());
  private final ClosableConnection connection = new ClosableConnection();

  @Test
  void aClosedConnectionIsReportedOnce() {
    connections.update(connection, "g", "m");
    connections.update(connection, "g", "m");
    assertThat(connection.listeners()).isEqualTo(1);

    connection.close();

    assertThat(groups.requests())
        .containsExactly(new MemberDisconnected("g", "m", connection.account()));
  }

  @Test
  void theLastMemberOfAConnectionIsReported() {
    connections.update(connection, "g", "m");
    connections.update(connection, "h", "n");

    connection.close();

    assertThat(groups.requests())
        .containsExactly(new MemberDisconnected("h", "n", connection.account()));
  }

  @Test
  void aMemberThatHasLeftIsNotReported() {
    connections.update(connection, "g", "m");
    connections.update(connection, "g", null);

    connection.close();

    assertThat(groups.requests()).isEmpty();
  }

  @Test
  void aMemberThatReturnsOverTheSameConnectionIsTracked() {
    connections.update(connection, "g", "m");
    connections.update(connection, "g", null);
    connections.update(connection, "g", "n");

    connection.close();

    assertThat(groups.requests())
        .containsExactly(new MemberDisconnected("g", "n", connection.account()));
  }

  @Test
  void aConnectionThatClosesBeforeTheResponseIsDropped() {
    connection.close();

    connections.update(connection, "g", "m");

    assertThat(groups.requests())
        .containsExactly(new MemberDisconnected("g", "m", connection.account()));
  }
}
