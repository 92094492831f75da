package dev.ritsem.tool.cli.connection;

import dev.ritsem.wire.transport.BrokerAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The bootstrap servers of a command, and their origin.
 *
 * @param list {@code host:port} pairs, separated by commas
 * @param origin for messages, as in "localhost:9092 (from ...)"; empty for the command line
 */
public record ChosenBootstrapServers(String list, String origin) {
  static final String VARIABLE = "RITSEM_BOOTSTRAP_SERVERS";

  static final ChosenBootstrapServers DEFAULT =
      new ChosenBootstrapServers("localhost:9092", "the default");

  /** The same servers in another order. */
  ChosenBootstrapServers beginningWith(BrokerAddress first) {
    List<BrokerAddress> servers = new ArrayList<>(BrokerAddress.parseList(list));
    servers.remove(first);
    servers.add(0, first);
    return new ChosenBootstrapServers(
        servers.stream().map(BrokerAddress::toString).collect(Collectors.joining(",")), origin);
  }

  /**
   * Chooses the first one that is set, in the order of the parameters, else localhost:9092.
   *
   * @param option of the command line
   * @param configured in the client's properties file
   * @param environment of the process
   * @param running the cluster that was started from here
   */
  static ChosenBootstrapServers choose(
      @Nullable String option,
      @Nullable String configured,
      Map<String, String> environment,
      Supplier<Optional<String>> running) {
    if (option != null) {
      return new ChosenBootstrapServers(option, "");
    }
    if (configured != null) {
      return new ChosenBootstrapServers(configured, "--command-config");
    }
    String variable = environment.getOrDefault(VARIABLE, "");
    if (!variable.isBlank()) {
      return new ChosenBootstrapServers(variable, VARIABLE);
    }
    return running
        .get()
        .map(servers -> new ChosenBootstrapServers(servers, "the local nodes"))
        .orElse(DEFAULT);
  }
}
