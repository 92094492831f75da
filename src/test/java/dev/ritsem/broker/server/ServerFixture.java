package dev.ritsem.broker.server;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryArea;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.wire.transport.EventLoops;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A socket server with handlers of the test's choice, on a port of the system's choice. */
public final class ServerFixture implements AutoCloseable {
  private static final Duration STOP = Duration.ofSeconds(5);

  final EventLoops loops = EventLoops.of(2);
  final MemoryBudget memory;
  public final SocketServer server;

  public ServerFixture(Clock clock, Map<String, String> settings, HeldHandler<?>... handlers)
      throws IOException {
    this(clock, settings, RequestServices.NONE, handlers);
  }

  ServerFixture(
      Clock clock,
      Map<String, String> settings,
      RequestServices services,
      HeldHandler<?>... handlers)
      throws IOException {
    this(clock, settings);
    server.serve(
        new RequestDispatcher(
            Stream.of(handlers).collect(Collectors.toMap(HeldHandler::api, handler -> handler)),
            services));
  }

  private ServerFixture(Clock clock, Map<String, String> settings) throws IOException {
    Map<String, Settings.Given> given = new HashMap<>();
    given.put("listeners", new Settings.Given("PLAINTEXT://127.0.0.1:0", "test"));
    settings.forEach((key, value) -> given.put(key, new Settings.Given(value, "test")));
    List<Setting<?>> declared = new ArrayList<>(SocketServerSettings.section().settings());
    declared.add(MemoryArea.BUDGET_BYTES);
    Settings all = Settings.of(declared, given);
    SocketServerSettings sockets = SocketServerSettings.of(all);
    memory = new MemoryBudget(MemoryArea.ACCOUNTS.bytes(all));
    server = new SocketServer(sockets, loops, memory, clock);
    server.bind();
  }

  /** A server that serves these handlers. */
  public static ServerFixture serving(Map<String, String> settings, HeldHandler<?>... handlers)
      throws IOException {
    return new ServerFixture(SystemClock.INSTANCE, settings, handlers);
  }

  /** A server that accepts connections but does not serve yet. */
  static ServerFixture starting() throws IOException {
    return new ServerFixture(SystemClock.INSTANCE, Map.of());
  }

  /** As if the limit of open files allowed so many connections. */
  void limitToSlots(int slots) {
    server.limit(
        new ConnectionLimits(
            slots, true, Integer.MAX_VALUE, Integer.MAX_VALUE, Map.of(), Map.of()));
  }

  public RawClient connect() throws IOException {
    return new RawClient(server.port("PLAINTEXT"));
  }

  @Override
  public void close() {
    server.stop(STOP).toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    loops.close(STOP).toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
  }
}
