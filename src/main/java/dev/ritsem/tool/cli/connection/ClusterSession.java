package dev.ritsem.tool.cli.connection;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.Lazy;
import dev.ritsem.base.config.NearestName;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.client.Admin;
import dev.ritsem.client.ConnectionEvent;
import dev.ritsem.client.admin.DeletedTopicListing;
import dev.ritsem.client.internal.admin.AdminConnection;
import dev.ritsem.client.internal.browse.RecordBrowser;
import dev.ritsem.client.internal.browse.RecordResender;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.client.internal.diagnostics.ClusterOperations;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.client.internal.settings.AdminKeys;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import dev.ritsem.client.internal.transport.ConnectedBrokers;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import dev.ritsem.tool.cli.output.ToolLog;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.StartNotice;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

/**
 * A command's connection to a cluster, for requests and streams. Every part is created on first
 * use, because loading it takes longer than most commands.
 */
public final class ClusterSession implements AutoCloseable {
  /** Longer than the client's own timeout, whose message has the reason. */
  private static final Duration REPORT_TIME = Duration.ofMillis(500);

  /** Within this time all brokers of a healthy cluster know a new topic. */
  private static final Duration TOPIC_SPREAD_TIME = Duration.ofMillis(400);

  private static final Duration TOPIC_LOOKUP_INTERVAL = Duration.ofMillis(500);

  private final ConnectionOptions options;
  private final ConnectionNotices notices;
  private @Nullable ActorSystem<Void> system;
  private final Lazy<AdminConnection> connection;

  /** Notices when a broker closes it, and does not wait for one broker on behalf of another. */
  private final Lazy<AdminConnection> lasting =
      new Lazy<>(() -> AdminConnection.open(properties()));

  private final Lazy<Admin> admin = new Lazy<>(() -> connection().admin());
  private final Lazy<ClusterOperations> operations =
      new Lazy<>(() -> new ClusterOperations(connection()));

  /** One for the whole command, because it compares lag with its earlier readings. */
  private final Lazy<ClusterMonitor> monitor = new Lazy<>(() -> operations().newMonitor());

  private ClusterSession(ConnectionOptions options, boolean isShortLived) {
    ToolLog.reduce();
    this.options = options;
    this.connection =
        isShortLived ? new Lazy<>(() -> AdminConnection.openShortLived(properties())) : lasting;
    this.notices = new ConnectionNotices(options.err());
  }

  /** See {@link ConnectionOptions#commandLine}. */
  public String commandLine(String... arguments) {
    return options.commandLine(arguments);
  }

  /** A session that has not contacted its cluster yet; see {@link #requireBroker}. */
  public static ClusterSession prepare(ConnectionOptions options) {
    return new ClusterSession(options, /* isShortLived= */ true);
  }

  /**
   * A session for a few requests, or for streams.
   *
   * @throws ToolException at once if no bootstrap server accepts connections
   */
  public static ClusterSession open(ConnectionOptions options) {
    ClusterSession session = prepare(options);
    session.requireBroker();
    return session;
  }

  /**
   * A session that asks many brokers at once, and is not held up by one that does not respond.
   *
   * @throws ToolException if no bootstrap server responds
   */
  public static ClusterSession openForDiagnostics(ConnectionOptions options) {
    ClusterSession session = new ClusterSession(options, /* isShortLived= */ false);
    session.requireBroker();
    try {
      session.await(session.connection.get().findRespondingBroker());
      return session;
    } catch (NetworkException
        | DisconnectException
        | org.apache.kafka.common.errors.TimeoutException e) {
      session.close();
      throw new ToolException(
          ExitCode.UNREACHABLE,
          session.notice().orElse(e.getMessage() + ". " + BootstrapCheck.MAJORITY),
          e);
    }
  }

  /** Fails with a {@link ToolException} if no bootstrap server accepts connections. */
  public void requireBroker() {
    BootstrapCheck.run(options);
  }

  private AdminConnection connection() {
    return connection.get();
  }

  private Map<String, String> properties() {
    Map<String, String> properties =
        ClientSettingsFile.known(AdminKeys.ALL, options.adminProperties());
    properties.putIfAbsent(ConnectionKeys.CLIENT_ID.name(), "ritsem-tool");
    return properties;
  }

  public ActorSystem<Void> system() {
    if (system == null) {
      system = ActorSystem.create(Behaviors.empty(), "ritsem-tool", ToolActorSystem.config());
    }
    return system;
  }

  public Admin admin() {
    return admin.get();
  }

  public ClusterOperations operations() {
    return operations.get();
  }

  public ClusterMonitor monitor() {
    return monitor.get();
  }

  /** For backups and restores, which send requests of their own. */
  public ClusterClient cluster() {
    return connection().cluster();
  }

  /** Searches the records of topics. */
  public RecordBrowser records() {
    return new RecordBrowser(brokers(), ConnectedBrokers.ANY, Runnable::run, SystemClock.INSTANCE);
  }

  /** Sends records again. */
  public RecordResender resender() {
    return new RecordResender(
        connection.get().cluster(), Runnable::run, PeakMemory.uncharged(), SystemClock.INSTANCE);
  }

  /** The cluster's schemas. */
  public RemoteRegistry registry() {
    return new RemoteRegistry(brokers(), ConnectedBrokers.ANY);
  }

  /** Connects with the first request. */
  private BrokerClient brokers() {
    return (broker, api, request, version) ->
        lasting.get().brokers().send(broker, api, request, version);
  }

  public ClusterState state() {
    try {
      return await(monitor().state());
    } catch (NetworkException | DisconnectException e) {
      // That broker has gone, perhaps for a restart. The others know the state, too.
      await(connection.get().findRespondingBroker());
      return await(monitor().state());
    }
  }

  /** Sends a request of the admin client, and waits for the response. */
  public <T> T request(Function<Admin, CompletionStage<T>> request) {
    return awaitRetried(request.apply(admin()));
  }

  /**
   * Waits for a response, as long as the command line allows.
   *
   * @throws RuntimeException the failure of the stage
   */
  public <T> T await(CompletionStage<T> response) {
    return await(response, options.timeout(), this::notResponded);
  }

  /** Like {@link #await}, for a call that is retried until the timeout and then says why. */
  public <T> T awaitRetried(CompletionStage<T> response) {
    return await(response, options.timeout().plus(REPORT_TIME), this::notResponded);
  }

  /**
   * Like {@link #await}, for a request that the command can repeat. A request that a controller
   * took with it when it ended is never answered, although the cluster works.
   *
   * @throws org.apache.kafka.common.errors.TimeoutException if there is no response in time
   */
  public <T> T awaitAttempt(CompletionStage<T> response) {
    return await(
        response, options.timeout(), cause -> retriable("the request received no response", cause));
  }

  private <T> T await(
      CompletionStage<T> response, Duration limit, Function<Exception, RuntimeException> late) {
    try {
      return announced(limit).get(response.toCompletableFuture().copy());
    } catch (ExecutionException e) {
      // The limit of a single node is shorter than that of the command.
      throw CompletionCause.of(e) instanceof TimeoutException
          ? retriable("a node does not respond", e)
          : ToolException.of(e);
    } catch (TimeoutException e) {
      throw late.apply(e);
    } catch (InterruptedException e) {
      throw ToolException.interrupted(e);
    }
  }

  private AnnouncedWait announced(Duration limit) {
    return new AnnouncedWait(options.err(), "a response from " + options.servers().list(), limit);
  }

  private static RuntimeException retriable(String reason, Exception cause) {
    return new org.apache.kafka.common.errors.TimeoutException(reason, cause);
  }

  /** What a node that does not serve says about itself. */
  private Optional<String> notice() {
    return BrokerAddress.parseList(options.servers().list()).stream()
        .flatMap(one -> StartNotice.ask(one.host(), one.port()).stream())
        .findFirst();
  }

  /** The end of a command whose requests the cluster has not answered in time. */
  public ToolException notResponded(Exception cause) {
    return new ToolException(
        ExitCode.UNREACHABLE,
        "%s accepts connections, but has not responded within %s s (--timeout). %s"
            .formatted(
                options.servers().list(),
                options.timeout().toSeconds(),
                notice().orElse(BootstrapCheck.MAJORITY)),
        cause);
  }

  /**
   * Whether a topic exists. Some brokers know a new one only after a moment, so the request is
   * repeated.
   *
   * @param partition that it must have; null for any
   * @throws ToolException if the topic exists without that partition
   */
  public boolean hasTopic(String name, @Nullable Integer partition) {
    return awaitTopic(name, partition, TOPIC_SPREAD_TIME, TOPIC_SPREAD_TIME.dividedBy(4));
  }

  /** Like {@link #hasTopic}, but waits for the topic to be created. */
  public boolean awaitTopic(String name, @Nullable Integer partition, Duration limit) {
    return awaitTopic(name, partition, limit, TOPIC_LOOKUP_INTERVAL);
  }

  private boolean awaitTopic(
      String name, @Nullable Integer partition, Duration limit, Duration interval) {
    long begin = System.nanoTime();
    while (true) {
      try {
        int count = request(admin -> admin.describeTopic(name)).partitions().size();
        if (partition != null && (partition < 0 || partition >= count)) {
          throw new ToolException(
              ExitCode.FAILED,
              "topic '%s' has no partition %s; the valid range is 0 to %s"
                  .formatted(name, partition, count - 1));
        }
        return true;
      } catch (UnknownTopicOrPartitionException e) {
        if (Duration.ofNanos(System.nanoTime() - begin).compareTo(limit) >= 0) {
          return false;
        }
        await(
            new CompletableFuture<Void>()
                .completeOnTimeout(null, interval.toMillis(), TimeUnit.MILLISECONDS));
      }
    }
  }

  /** The topics that can be undeleted; Apache Kafka has none. */
  public List<DeletedTopicListing> deletedTopics() {
    try {
      return request(Admin::listDeletedTopics);
    } catch (UnsupportedVersionException e) {
      return List.of();
    }
  }

  /** A topic with a similar name, as the end of an error message. */
  public String suggestion(String name) {
    List<String> names = request(Admin::listTopics).stream().map(TopicListing::name).toList();
    return NearestName.of(name, names).map(near -> "; did you mean '" + near + "'?").orElse("");
  }

  /** Tells the user something while a stream runs. */
  public void notice(String text) {
    options.err().println(text);
    options.err().flush();
  }

  /** The connection listener for every stream of this session. */
  public Consumer<ConnectionEvent> connectionListener() {
    return notices;
  }

  /** Waits for the end of a stream, however long it takes. */
  public <T> T awaitStream(CompletionStage<T> end) {
    try {
      CompletableFuture<Object> begun =
          CompletableFuture.anyOf(notices.connected(), end.toCompletableFuture());
      announced(options.timeout()).get(begun);
    } catch (ExecutionException | TimeoutException e) {
      // The stream itself ends for that reason, and names it.
    } catch (InterruptedException e) {
      throw ToolException.interrupted(e);
    }
    try {
      return end.toCompletableFuture().get();
    } catch (ExecutionException e) {
      throw ToolException.of(e);
    } catch (InterruptedException e) {
      throw ToolException.interrupted(e);
    }
  }

  @Override
  public void close() {
    Stream.of(connection, lasting)
        .distinct()
        .forEach(one -> one.ifCreated().ifPresent(AdminConnection::close));
    if (system != null) {
      ToolActorSystem.stop(system);
    }
  }
}
