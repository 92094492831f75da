package dev.ritsem.broker.server.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.PayerTag;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LogEndsTest {
  @Test
  void theRequestsNameTheirUser() {
    CoreController controller = CoreController.ofBrokers(1);
    controller.create(new NewTopic("t", 1, 1, Map.of()));
    List<String> payers = new ArrayList<>();
    BrokerClient brokers =
        (broker, api, request, version) -> {
          payers.add(PayerTag.in(request).orElse(""));
          return new CompletableFuture<>();
        };
    LogEnds ends = new LogEnds(controller.publisher(), new ClusterClient(brokers, new BrokerId(1)));

    var _ = ends.of("t", 0, "User:ada");

    assertThat(payers).containsExactly("User:ada");
  }
}
