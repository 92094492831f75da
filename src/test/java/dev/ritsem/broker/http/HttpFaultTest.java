package dev.ritsem.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.node.NullNode;
import dev.ritsem.base.BrokerId;
import dev.ritsem.wire.registryclient.RegistryException;
import dev.ritsem.wire.registryclient.RegistryReply;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import dev.ritsem.wire.routing.Responses;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.junit.jupiter.api.Test;

/** What failures inside a node mean for HTTP clients. */
class HttpFaultTest {
  @Test
  void aSlowBrokerIsNoFailureOfTheNode() {
    HttpException fault = HttpException.of(new CompletionException(new TimeoutException("5 s")));

    assertThat(fault.status()).isEqualTo(503);
    assertThat(fault).hasMessageContaining("Try again");
  }

  @Test
  void norIsASlowCoordinator() {
    Responses<String, String> responses =
        new Responses<>(Map.of(), Map.of("group", new TimeoutException("5 s")));

    assertThat(HttpException.of(catchThrowable(responses::all)).status()).isEqualTo(503);
  }

  @Test
  void aMessageQuotesOnlyTheBeginningOfAHugeInput() {
    String message = "unknown: " + "😀".repeat(1_000_000);

    assertThat(HttpException.badRequest(message).getMessage())
        .startsWith("unknown: ")
        .endsWith("😀…")
        .hasSizeLessThan(11_000);
    assertThat(RegistryReply.of(RegistryException.badLevel(message)).body().remaining())
        .isLessThan(100_000);
  }

  @Test
  void aRefusalOfTheRegistryIsNoFailureOfTheNode() {
    byte[] body = "{\"error_code\":40301,\"message\":\"no permission\"}".getBytes(UTF_8);
    ByteBuffer refusal = ByteBuffer.allocate(Integer.BYTES + body.length).putInt(403).put(body);
    RemoteRegistry registry =
        new RemoteRegistry(
            (broker, api, request, version) ->
                CompletableFuture.completedFuture(
                    new EnvelopeResponseData().setResponseData(refusal.flip())),
            new BrokerId(1));

    HttpException fault =
        registry
            .call("GET /subjects", Map.of(), Map.of(), NullNode.instance)
            .handle((answer, failure) -> HttpException.of(failure))
            .toCompletableFuture()
            .join();

    assertThat(fault.status()).isEqualTo(403);
    assertThat(fault).hasMessage("no permission");
  }
}
