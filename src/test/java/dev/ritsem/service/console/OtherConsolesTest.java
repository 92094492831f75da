package dev.ritsem.service.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.wire.calls.ConsoleReport;
import dev.ritsem.wire.calls.NodeLoad;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class OtherConsolesTest {
  private static List<String> others(String host2, String url2) {
    ClusterState state =
        new ClusterState(
            "c",
            1,
            new TreeMap<>(
                Map.of(
                    1, new Broker(1, "host-1", 9092, null, true),
                    2, new Broker(2, host2, 9092, null, true))),
            new TreeMap<>(),
            List.of(),
            List.of());
    return OtherConsoles.of(
            state, new BrokerId(1), Map.of(1, report("http://host-1:8080"), 2, report(url2)))
        .stream()
        .map(OtherConsoles.Console::url)
        .toList();
  }

  private static ConsoleReport report(String url) {
    return new ConsoleReport(url, new NodeLoad("1.0.0", 0, 2_000, 1_000, 4.0), new TreeMap<>());
  }

  @Test
  void aConsoleForItsOwnMachineCountsOnlyThere() {
    assertThat(others("host-2", "http://host-2:8080")).containsExactly("http://host-2:8080");
    assertThat(others("host-2", "http://localhost:8080")).isEmpty();
    assertThat(others("host-2", "http://[::1]:8080")).isEmpty();
    assertThat(others("host-1", "http://localhost:8081")).containsExactly("http://localhost:8081");
  }

  @Test
  void whatIsNoAddressDoesNotReachTheHeadersOfThePage() {
    assertThat(others("host-2", "")).isEmpty();
    assertThat(others("host-2", "https://host-2:8080; script-src *")).isEmpty();
    assertThat(others("host-2", "javascript:alert(1)")).isEmpty();
  }
}
