package dev.ritsem.wire.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.broker.server.ClientConnection;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.cluster.RitsemCallHandler;
import dev.ritsem.wire.calls.BalancerCommand.Command;
import dev.ritsem.wire.calls.MeasuredLoads.Traffic;
import dev.ritsem.wire.calls.RitsemCalls.Empty;
import dev.ritsem.wire.routing.PayerTag;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RitsemCallsTest {
  private static final BrokerId ONE = new BrokerId(1);
  private static final TopicPartition ORDERS = new TopicPartition("orders", 3);
  private static final BalancerCommand EMPTY_ONE = new BalancerCommand(Command.EMPTY, List.of(ONE));

  private final RitsemCallHandler node =
      new RitsemCallHandler(new UserThreads(Runnable::run, 1, () -> 0));

  @Test
  void requestsAndResponsesArriveUnchanged() {
    BalancePlan.BrokerLoad load = new BalancePlan.BrokerLoad(ONE, 2, 1, Long.MAX_VALUE, 4, 5);
    BalancePlan plan =
        new BalancePlan(
            List.of(
                new BalancePlan.PlannedMove(
                    ORDERS, List.of(ONE), List.of(new BrokerId(2)), BalancePlan.Cause.SHARE, 7)),
            List.of(new BalancePlan.Obstacle("node 1", "it is full", "add a node")),
            true,
            List.of(load),
            List.of(load));

    assertRoundTrip(
        RitsemCalls.PLAN_BALANCE,
        new RitsemCalls.PlanRequest(EMPTY_ONE),
        BalanceReport.of(new BalancerStatus(BalancerStatus.Phase.STUCK, "full"), plan));
    assertRoundTrip(RitsemCalls.CONTROL_BALANCER, EMPTY_ONE, new Empty());
    assertRoundTrip(
        RitsemCalls.DESCRIBE_TRAFFIC,
        new Empty(),
        new RitsemCalls.TrafficReport(
            List.of(new RitsemCalls.TrafficReport.Entry(ORDERS, new Traffic(1, 2)))));
    assertRoundTrip(
        RitsemCalls.DESCRIBE_CONSOLE,
        new RitsemCalls.ConsoleRequest("records"),
        new ConsoleReport(
            "http://node-1",
            new NodeLoad("1.0.0", 0, 2_000, 1_000, 4.0),
            new TreeMap<>(Map.of(29L, 1.5))));
  }

  @Test
  void aTopicIsReadInTheTurnOfTheUserThatANodeNames() {
    node.addRead(
        RitsemCalls.DESCRIBE_CLIENTS,
        empty -> "orders",
        (empty, caller, account, isAbandoned) -> {
          throw new WireException(ErrorCode.REQUEST_TIMED_OUT, "busy for " + account);
        });
    EnvelopeRequestData request = RitsemCalls.DESCRIBE_CLIENTS.request(new Empty());
    PayerTag.add(request, "User:ada");

    EnvelopeResponseData response = HandlerCalls.call(node, 0, request, EnvelopeResponseData.class);

    assertThatThrownBy(() -> RitsemCalls.DESCRIBE_CLIENTS.result(response))
        .hasMessage("busy for User:ada");
  }

  @Test
  @Tag("pre-merge")
  void clientsWithEqualHashesAreToldApartQuickly() {
    List<ClientConnection> connections =
        IntStream.range(1 << 16, 1 << 17)
            .mapToObj(i -> Integer.toBinaryString(i).replace("0", "Aa").replace("1", "BB"))
            .map(id -> new ClientConnection("User:ada", id, "10.0.0.1", "", 1, 1, 1))
            .toList();

    assertThat(
            assertTimeoutPreemptively(
                Duration.ofSeconds(10), () -> ClientConnection.usageOf(connections)))
        .hasSameSizeAs(connections);
  }

  @Test
  void theConnectionsOfAClientAreSummed() {
    List<ClientUsage> usage =
        ClientConnection.usageOf(
            List.of(
                new ClientConnection("User:alice", null, "10.0.0.1", "librdkafka", 1, 20, 300),
                new ClientConnection("User:alice", null, "10.0.0.1", "librdkafka", 4, 50, 600)));

    assertThat(usage)
        .containsExactly(
            new ClientUsage(
                new ClientUsage.Client("User:alice", "", "10.0.0.1", "librdkafka"), 2, 5, 70, 900));
    assertRoundTrip(
        RitsemCalls.DESCRIBE_CLIENTS, new Empty(), new RitsemCalls.ClientsReport(usage));
  }

  @Test
  void theFormatIsStableAndUnknownFieldsAreIgnored() {
    node.add(
        RitsemCalls.CONTROL_BALANCER,
        command -> {
          assertThat(command).isEqualTo(EMPTY_ONE);
          return new Empty();
        });

    assertThat(
            send("RITSEM ControlBalancer 0\n{\"command\":\"EMPTY\",\"brokers\":[{\"value\":1}],\"later\":1}")
                .errorCode())
        .isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "\nnull",
        "\n{",
        "\n{}",
        "\n{\"brokers\":[]}",
        "\n{\"command\":\"EMPTY\",\"brokers\":[null]}"
      })
  void aMalformedRequestIsRefused(String body) {
    node.add(RitsemCalls.CONTROL_BALANCER, command -> new Empty());

    assertThat(send("RITSEM ControlBalancer 0" + body).errorCode())
        .isEqualTo(ErrorCode.INVALID_REQUEST.code());
  }

  @Test
  void aLargeRequestIsRefused() {
    node.add(RitsemCalls.DESCRIBE_CLIENTS, empty -> new RitsemCalls.ClientsReport(List.of()));
    String request = "RITSEM DescribeClients 0\n{}";

    assertThat(send(request).errorCode()).isZero();
    assertThat(send(request + " ".repeat(RitsemCall.REQUEST_BYTES_MAX)).errorCode())
        .isEqualTo(ErrorCode.INVALID_REQUEST.code());
  }

  @Test
  void anUnknownVersionAndAnOlderNodeAreUnsupported() {
    node.add(RitsemCalls.DESCRIBE_CLIENTS, empty -> new RitsemCalls.ClientsReport(List.of()));

    for (EnvelopeResponseData response :
        List.of(
            send("RITSEM DescribeClients 1\n{}"),
            new EnvelopeResponseData().setErrorCode(ErrorCode.INVALID_REQUEST.code()))) {
      assertThatThrownBy(() -> RitsemCalls.DESCRIBE_CLIENTS.result(response))
          .isInstanceOf(UnsupportedVersionException.class);
    }
  }

  private <Q, R> void assertRoundTrip(RitsemCall<Q, R> call, Q request, R response) {
    node.add(
        call,
        received -> {
          assertThat(received).isEqualTo(request);
          return response;
        });

    assertThat(call.result(send(call.request(request)))).isEqualTo(response);
  }

  private EnvelopeResponseData send(String text) {
    return send(
        new EnvelopeRequestData()
            .setRequestPrincipal(null)
            .setRequestData(StandardCharsets.UTF_8.encode(text)));
  }

  private EnvelopeResponseData send(EnvelopeRequestData request) {
    return HandlerCalls.call(node, 0, request, EnvelopeResponseData.class);
  }
}
