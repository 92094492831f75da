package dev.ritsem.tool.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.internal.diagnostics.ConnectorStatus;
import org.junit.jupiter.api.Test;

class ConnectorStatusTest {
  @Test
  void theReasonIsTheCauseAtTheBottomOfTheStackTrace() {
    String trace =
        """
        org.apache.kafka.connect.errors.ConnectException: Exiting WorkerSinkTask
        \tat org.apache.kafka.connect.runtime.WorkerSinkTask.deliverMessages(WorkerSinkTask.java:634)
        Caused by: org.apache.kafka.connect.errors.ConnectException: Cannot connect
        \tat io.debezium.jdbc.JdbcConnection.connect(JdbcConnection.java:1)
        Caused by: org.postgresql.util.PSQLException: FATAL: password authentication failed
        \t... 12 more
        """;

    assertThat(ConnectorStatus.reason(trace))
        .isEqualTo("PSQLException: FATAL: password authentication failed");
  }

  @Test
  void aFailureWithoutACauseKeepsItsText() {
    assertThat(ConnectorStatus.reason("java.lang.NullPointerException\n\tat a.B.c(B.java:1)"))
        .isEqualTo("NullPointerException");
    assertThat(ConnectorStatus.reason("Host db.example.com: unknown"))
        .isEqualTo("Host db.example.com: unknown");
    assertThat(ConnectorStatus.reason("")).isEmpty();
  }
}
