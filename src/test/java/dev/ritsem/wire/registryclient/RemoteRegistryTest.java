package dev.ritsem.wire.registryclient;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.routing.PayerTag;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The calls that reach a registry which is too busy for Eve. */
class RemoteRegistryTest {
  private final List<String> payers = new CopyOnWriteArrayList<>();

  private final RemoteRegistry registry =
      new RemoteRegistry(
          (broker, api, request, version) -> {
            String payer = PayerTag.in(request).orElse("");
            payers.add(payer);
            RegistryReply reply =
                payer.equals("eve")
                    ? RegistryReply.of(RegistryException.busy())
                    : RegistryReply.json(Map.of("schema", "\"int\""));
            return CompletableFuture.completedFuture(reply.toEnvelope());
          },
          new BrokerId(1));

  @Test
  void eachReaderPaysForItsSchemasAndIsRefusedAlone() {
    SchemaDecoder all =
        SchemaDecoder.of(
            registry, Duration.ofMinutes(1), 100_000, MemoryBudget.unlimited(), new ManualClock(0));

    for (String account : List.of("eve", "bob", "ada")) {
      all.forAccount(account).read(List.of(1)).toCompletableFuture().join();
    }

    assertThat(payers).containsExactly("eve", "bob");
  }

  @Test
  @Tag("pre-merge")
  void aCallThatEscapingMakesTooLargeIsNotSent() {
    assertThat(register("\"".repeat(500_000))).isCompleted();
    assertThat(register("\"".repeat(1_000_000))).isCompletedExceptionally();
    assertThat(register("\1".repeat(1_000_000))).isCompletedExceptionally();
    assertThat(payers).hasSize(1);
  }

  private CompletableFuture<JsonNode> register(String schema) {
    JsonNode body = JsonNodeFactory.instance.objectNode().put("schema", schema);
    return registry
        .call("POST /subjects/{subject}/versions", Map.of("subject", "a"), Map.of(), body)
        .toCompletableFuture();
  }
}
