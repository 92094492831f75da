package dev.ritsem.tool.cli.connection;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.Launcher;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.ListenerProbe;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Connects to the bootstrap servers before a command starts. Clients retry without end, but a user
 * at a terminal needs the error immediately.
 */
public final class BootstrapCheck {
  /** Why nodes that run may not serve a command. */
  public static final String MAJORITY =
      "Nodes cannot serve clients without a majority of the voters: check that the "
          + "other nodes are running";

  private static final String PROTOCOL = CommonClientConfigs.SECURITY_PROTOCOL_CONFIG;

  private final List<BrokerAddress> servers;
  private final String origin;
  private final SecurityProtocol protocol;
  private final Duration limit;
  private final Map<Integer, String> failures = new ConcurrentSkipListMap<>();
  private final CompletableFuture<BrokerAddress> result = new CompletableFuture<>();

  /** Servers that accept connections, but have not responded yet. */
  private final List<BrokerAddress> silent = new CopyOnWriteArrayList<>();

  /** What a listener demands and the client lacks; null if no server has refused for that. */
  private volatile @Nullable String missing;

  private BootstrapCheck(
      List<BrokerAddress> servers, String origin, SecurityProtocol protocol, Duration limit) {
    this.servers = servers;
    this.origin = origin;
    this.protocol = protocol;
    this.limit = limit;
  }

  /**
   * Checks the servers of a command, with the protocol of its client settings. Its clients then
   * begin with the one that has responded first: others may stand still.
   */
  public static void run(ConnectionOptions options) {
    options.awaitStartingNodes();
    ChosenBootstrapServers servers = options.servers();
    String name = options.properties().getOrDefault(PROTOCOL, SecurityProtocol.PLAINTEXT.name);
    if (!SecurityProtocol.names().contains(name)) {
      throw new ToolException(
          ExitCode.USAGE,
          "%s=%s is not one of %s".formatted(PROTOCOL, name, SecurityProtocol.names()));
    }
    options.preferServer(
        run(servers, SecurityProtocol.forName(name), options.timeout(), options.err()));
  }

  /**
   * Returns the first server that accepts a connection of a client with this protocol.
   *
   * @throws ToolException as soon as all have failed, or after the limit; it names each address and
   *     the reason
   */
  public static BrokerAddress run(
      ChosenBootstrapServers servers, SecurityProtocol protocol, Duration limit, PrintWriter err) {
    List<BrokerAddress> addresses;
    try {
      addresses = BrokerAddress.parseList(servers.list());
    } catch (IllegalArgumentException e) {
      throw new ToolException(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
    }
    return new BootstrapCheck(addresses, servers.origin(), protocol, limit).await(err);
  }

  private BrokerAddress await(PrintWriter err) {
    for (int i = 0; i < servers.size(); i++) {
      int number = i;
      Thread connecting = new Thread(() -> connect(number), "connect-" + number);
      connecting.setDaemon(true);
      connecting.start();
    }
    String names = servers.stream().map(Object::toString).collect(Collectors.joining(", "));
    try {
      return new AnnouncedWait(err, "a connection to " + names, limit).get(result);
    } catch (ExecutionException | TimeoutException e) {
      throw missing == null
          ? new ToolException(ExitCode.UNREACHABLE, failure(), e)
          : new ToolException(ExitCode.USAGE, refusal(missing), e);
    } catch (InterruptedException e) {
      throw ToolException.interrupted(e);
    }
  }

  private void connect(int number) {
    BrokerAddress server = servers.get(number);
    String reason = "no address";
    try {
      for (InetAddress address : InetAddress.getAllByName(server.host())) {
        try (Socket socket = new Socket()) {
          InetSocketAddress place = new InetSocketAddress(address, server.port());
          socket.connect(place, Math.toIntExact(limit.toMillis()));
          String demanded = missing(new ListenerProbe(place, protocol), socket, server);
          if (demanded == null) {
            result.complete(server);
            return;
          }
          missing = demanded;
          reason = "it requires " + demanded;
        } catch (SocketTimeoutException e) {
          reason = "no answer";
        } catch (IOException e) {
          reason = String.valueOf(e.getMessage());
        }
      }
    } catch (UnknownHostException e) {
      reason = "unknown host";
    }
    failures.put(number, reason);
    if (failures.size() < servers.size()) {
      return;
    }
    if (silent.isEmpty() || missing != null) {
      result.completeExceptionally(new IOException(reason));
    } else {
      // A node that is starting responds later, and the command waits for it.
      result.complete(silent.get(0));
    }
  }

  private @Nullable String missing(ListenerProbe probe, Socket socket, BrokerAddress server)
      throws IOException {
    try {
      return probe.missing(socket);
    } catch (SocketTimeoutException e) {
      silent.add(server);
      throw e;
    }
  }

  private String refusal(String demanded) {
    Path administrator = new SecureFiles(Path.of(SecureFiles.DEFAULT_DIRECTORY)).clientSettings();
    return "%s requires %s, which this client is not configured for%nProvide a user's client settings: %s"
        .formatted(
            servers.stream().map(Object::toString).collect(Collectors.joining(", ")),
            demanded,
            Files.exists(administrator)
                ? "--command-config " + administrator
                : "--command-config FILE. 'secure init' created %s for the administrator, on the"
                        .formatted(administrator)
                    + " node's machine");
  }

  private String failure() {
    StringBuilder text = new StringBuilder("no broker at ");
    for (int i = 0; i < servers.size(); i++) {
      text.append(i == 0 ? "" : ", ")
          .append(servers.get(i))
          .append(" (")
          .append(failures.getOrDefault(i, "no answer"))
          .append(')');
    }
    if (!origin.isEmpty()) {
      text.append(", the address from ").append(origin);
    }
    if (servers.size() > 1) {
      text.append("%n%s".formatted(MAJORITY));
    }
    return text.append(
            "%nStart one with: %s%nor specify another%s"
                .formatted(
                    Launcher.commandLine("start", "--daemon"),
                    // Else the command line has an address, not always as this option.
                    origin.isEmpty() ? "" : " with --bootstrap-server HOST:PORT"))
        .toString();
  }
}
