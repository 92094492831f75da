package dev.ritsem.service.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.client.SequenceConflictException;
import dev.ritsem.client.UnknownOutcomeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class KeyAppendRouteTest {
  @Test
  void anUnknownOutcomeIsNeverReportedAsItsCause() {
    HttpReply.Document reply =
        KeyAppendRoute.failed(new UnknownOutcomeException(new SequenceConflictException(5, 3)));

    assertThat(reply.status()).isEqualTo(504);
    assertThat(UTF_8.decode(reply.body()).toString())
        .contains("may or may not be stored", "the same expected_sequence");
  }

  @Test
  void anAppendThatWasNeverSentIsUnavailable() {
    assertThat(KeyAppendRoute.failed(new TimeoutException("no leader")).status()).isEqualTo(503);
  }
}
