package dev.ritsem.service.console;

import dev.ritsem.base.BrokerId;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.diagnostics.ClusterState.Broker;
import dev.ritsem.wire.calls.ConsoleReport;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The consoles with which a page continues when the node that serves it does not respond. */
final class OtherConsoles {
  /** The address becomes a part of a header. */
  private static final Pattern ORIGIN =
      Pattern.compile("https?://(?:[A-Za-z0-9._-]+|\\[[0-9A-Fa-f:.]+]):\\d{1,5}");

  private static final Pattern THIS_MACHINE =
      Pattern.compile("(?:localhost|127\\.[0-9.]+|\\[(?:::|0:0:0:0:0:0:0:)1]):\\d+");

  private OtherConsoles() {}

  /** A console that browsers can probably reach. */
  record Console(int node, String url) {}

  /** The consoles of the other brokers, without those that only their own machine can reach. */
  static List<Console> of(ClusterState state, BrokerId self, Map<Integer, ConsoleReport> reports) {
    List<Console> others = new ArrayList<>();
    Broker own = state.brokers().get(self.value());
    for (Broker broker : state.brokers().values()) {
      ConsoleReport report = reports.get(broker.id());
      if (report != null
          && broker.id() != self.value()
          && ORIGIN.matcher(report.url()).matches()
          && (!THIS_MACHINE.matcher(URI.create(report.url()).getAuthority()).matches()
              || (own != null && own.host().equals(broker.host())))) {
        others.add(new Console(broker.id(), report.url()));
      }
    }
    return others;
  }
}
