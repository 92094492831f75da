package dev.ritsem.tool.plan;

import dev.ritsem.client.internal.connect.Secrets;
import dev.ritsem.tool.plan.Change.Step;
import dev.ritsem.tool.plan.WantedConnector.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Compares the connectors of files with those of Kafka Connect. */
final class ConnectorComparison {

  private static final String HIDDEN = "(hidden)";

  private final Planner planner;
  private final @Nullable Map<String, PresentConnector> present;

  ConnectorComparison(Planner planner, PresentCluster present) {
    this.planner = planner;
    this.present = present.connectors();
  }

  void compare(SortedMap<String, WantedConnector> wanted) {
    if (wanted.isEmpty()) {
      return;
    }
    if (present == null) {
      planner.problem(
          wanted.values().iterator().next().place(),
          "no Kafka Connect worker is reachable: start one, specify one with --worker"
              + " URL, or omit the connector files");
      return;
    }
    for (WantedConnector connector : wanted.values()) {
      PresentConnector now = present.get(connector.name());
      compareConfig(connector, now);
      State before = now == null ? State.RUNNING : now.state();
      State state = connector.state();
      if (state != null && state != before) {
        planner.add(
            change(
                Step.CHANGE_CONNECTOR_STATE,
                connector,
                List.of(new ValueDifference("state", before.text(), state.text())),
                cluster -> cluster.setConnectorState(connector.name(), state)));
      }
    }
  }

  private void compareConfig(WantedConnector connector, @Nullable PresentConnector now) {
    SortedMap<String, String> before = now == null ? new TreeMap<>() : now.config();
    SortedMap<String, String> config = new TreeMap<>(connector.config());
    // Exported files do not have them.
    before.forEach((name, value) -> {
      if (Secrets.isSecret(name, value)) {
        config.putIfAbsent(name, value);
      }
    });
    List<ValueDifference> differences = new ArrayList<>();
    Set<String> names = new TreeSet<>(before.keySet());
    names.addAll(config.keySet());
    for (String name : names) {
      if (!Objects.equals(before.get(name), config.get(name))) {
        differences.add(
            new ValueDifference(
                name, shown(name, before.get(name)), shown(name, config.get(name))));
      }
    }
    if (!differences.isEmpty()) {
      // A reviewer must see which passwords would go to a changed address.
      config.keySet().stream()
          .filter(name -> !connector.config().containsKey(name))
          .forEach(name ->
              differences.add(new ValueDifference(name, null, "the stored secret is kept")));
      planner.add(
          change(
              now == null ? Step.CREATE_CONNECTOR : Step.CHANGE_CONNECTOR,
              connector,
              differences,
              cluster -> cluster.putConnector(connector.name(), config)));
    }
  }

  private static Change change(
      Step step,
      WantedConnector connector,
      List<ValueDifference> differences,
      Function<ClusterWriter, CompletionStage<?>> command) {
    return new Change(
        step, 0, connector.name(), differences, Set.of(), null, connector.place(), command);
  }

  private static @Nullable String shown(String name, @Nullable String value) {
    return value != null && Secrets.isSecret(name, value) ? HIDDEN : value;
  }
}
