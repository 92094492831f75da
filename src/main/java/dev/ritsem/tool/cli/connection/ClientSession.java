package dev.ritsem.tool.cli.connection;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import dev.ritsem.base.config.NearestName;
import dev.ritsem.client.Admin;
import dev.ritsem.client.AdminKeys;
import dev.ritsem.client.AdminSettings;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.AnnouncedWait;
import dev.ritsem.tool.cli.output.ToolLog;
import dev.ritsem.wire.transport.ConnectionEvent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/**
 * A command's connection to a cluster: streams can run in it, and responses be awaited. The actor
 * system is made with the first stream, because it takes longer than most commands.
 */
public final class ClientSession implements AutoCloseable {
  /** Longer than the client's own timeout, whose message has the reason. */
  private static final Duration REPORT_TIME = Duration.ofMillis(500);

  /** Within this time all brokers of a healthy cluster know a new topic. */
  private static final Duration TOPIC_SPREAD_TIME = Duration.ofMillis(400);

  private static final Duration TOPIC_LOOKUP_INTERVAL = Duration.ofMillis(500);

  private final ConnectionOptions options;
  private final String servers;
  private final ConnectionNotices notices;
  private @Nullable ActorSystem<Void> system;
  private @Nullable Admin admin;

  private ClientSession(ConnectionOptions options) {
    this.options = options;
    this.servers = options.servers().list();
    this.notices = new ConnectionNotices(options.err());
  }

  /**
   * A session with a cluster of which at least one broker accepts connections.
   *
   * @throws ToolException at once if none does
   */
  public static ClientSession open(ConnectionOptions options) {
    ToolLog.reduce();
    ClientSession session = new ClientSession(options);
    BootstrapCheck.run(options);
    return session;
  }

  public ActorSystem<Void> system() {
    if (system == null) {
      system = ActorSystem.create(Behaviors.empty(), "ritsem-tool", ToolActorSystem.config());
    }
    return system;
  }

  public Admin admin() {
    if (admin == null) {
      admin =
          Admin.createShortLived(
              AdminSettings.create(
                  ClientSettingsFile.known(AdminKeys.ALL, options.adminProperties())));
    }
    return admin;
  }

  /** Sends a request of the admin client, and waits for the response. */
  public <T> T request(Function<Admin, CompletionStage<T>> request) {
    return await(request.apply(admin()));
  }

  /**
   * Waits for a response, as long as the command line allows.
   *
   * @throws RuntimeException what the call failed with, as it is if it is unchecked
   */
  public <T> T await(CompletionStage<T> response) {
    Duration limit = options.timeout();
    try {
      return new AnnouncedWait(options.err(), "a response from " + servers, limit.plus(REPORT_TIME))
          .get(response);
    } catch (ExecutionException e) {
      throw ToolException.of(e);
    } catch (TimeoutException e) {
      throw new ToolException(
          ExitCode.UNREACHABLE,
          "%s accepts connections, but has not responded within %d s (--timeout)"
              .formatted(servers, limit.toSeconds()),
          e);
    } catch (InterruptedException e) {
      throw ToolException.interrupted(e);
    }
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
              "topic '%s' has no partition %d; the valid range is 0 to %d"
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
      new AnnouncedWait(options.err(), "a response from " + servers, options.timeout()).get(begun);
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
    if (admin != null) {
      admin.close();
    }
    if (system != null) {
      ToolActorSystem.stop(system);
    }
  }
}
