package dev.ritsem.service;

import akka.Done;
import akka.actor.typed.ActorSystem;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.Timers;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.client.internal.admin.AdminConnection;
import dev.ritsem.client.internal.diagnostics.ClusterMonitor;
import dev.ritsem.wire.calls.NodeLoad;
import dev.ritsem.wire.calls.RecordedChange;
import dev.ritsem.wire.calls.RitsemCall;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.LocalMetadata;
import dev.ritsem.wire.routing.Retries;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** What a node gives a {@link Service}. Thread-safe; nothing blocks. */
public interface ServiceContext {
  BrokerId nodeId();

  /** Empty until the cluster has one. */
  String clusterId();

  /** The node's current settings, with dynamic changes. */
  Settings settings();

  Clock clock();

  Timers timers();

  /** Is charged with whatever a user makes the service hold. */
  MemoryBudget memory();

  /** Repeats calls for long enough to outlast a leader change. The node closes it. */
  Retries retries();

  UUID nextUuid();

  ActorSystem<?> system();

  LocalMetadata metadata();

  NodeProbes probes();

  NodeLoad load();

  /** The brokers with the permissions of this node. The service has to check those of its user. */
  BrokerClient brokers();

  /**
   * The brokers with the permissions of a user. What follows on a response runs in that user's
   * turn, and must not wait for another response.
   *
   * @param clientId by which the history names the user's changes
   */
  default BrokerClient brokersOf(RequestAccess user, String clientId) {
    return brokersOf(brokers(), user, clientId);
  }

  /** Like {@link #brokersOf(RequestAccess, String)}, over other connections of this node. */
  BrokerClient brokersOf(BrokerClient connections, RequestAccess user, String clientId);

  /** The connection for administration over {@link #brokersOf}. It needs no closing. */
  AdminConnection adminOf(RequestAccess user, String clientId);

  /**
   * The read-only diagnostics, with the permissions of this node. The service must filter the
   * results for its user, and share each reading among all requests: it takes no user's turns.
   *
   * @param threads process the responses, so that no event loop does
   */
  ClusterMonitor newMonitor(Executor threads);

  /**
   * The diagnostics for one request, with the permissions and in the turns of its user. Only logs
   * are read with the permissions of this node, so the service must not show their records.
   *
   * @param turns of that user; process the responses
   */
  ClusterMonitor monitorOf(RequestAccess user, String clientId, Executor turns);

  /** Decodes records with the schemas that a user may read. */
  SchemaDecoder schemasOf(RequestAccess user);

  /**
   * Charges bytes to a user's {@code producer_byte_rate}. Returns how many ms the user has to wait.
   */
  int chargeWritten(RequestAccess user, String clientId, int bytes);

  /**
   * Charges bytes to a user's {@code consumer_byte_rate}. Returns how many ms the user has to wait.
   */
  int chargeRead(RequestAccess user, String clientId, long bytes);

  /**
   * The topic to which brokers would copy this topic's records, if the user may not write there.
   */
  Optional<String> forbiddenTarget(RequestAccess user, String topic);

  /** The settings of a new topic. */
  List<TopicSettingChoice> topicSettings();

  /** The recorded changes of the cluster, the oldest first. */
  List<RecordedChange> history();

  /** Adds a change to the {@link #history}. */
  CompletionStage<?> record(RecordedChange change);

  /**
   * Answers a call of Ritsem's own API. The function gets the user, runs in its turn, and must not
   * block.
   */
  <Q, R> void answer(
      RitsemCall<Q, R> call, BiFunction<Q, RequestAccess, CompletionStage<R>> answer);

  /**
   * Sends a call to another node on behalf of a user. It may wait there without delaying other
   * requests.
   */
  <Q, R> CompletionStage<R> forward(
      BrokerId node, RitsemCall<Q, R> call, Q request, RequestAccess user);

  /** Where browsers find this node; empty until it serves HTTP. */
  String url();

  /**
   * Serves paths that begin with a prefix.
   *
   * @param prefix such as {@code /health}; empty for the requests that no other service gets
   * @param paths called for the first request, so that an unused service is never loaded
   */
  void serve(String prefix, Supplier<List<HttpRoute>> paths);

  /**
   * Serves paths below a prefix, and without it at a port of their own.
   *
   * @param name for the log
   * @param port the setting of that port; 0 for none
   * @param paths creates the paths with a prefix, for the first request at each port
   */
  void serve(
      String name, Setting<Integer> port, String prefix, Function<String, List<HttpRoute>> paths);

  /** Runs a task again and again while the node serves clients. */
  void every(Duration interval, Runnable task);

  /** Runs a step when the node stops, while other nodes can still be reached. */
  void onStop(String name, Supplier<CompletionStage<Done>> step);
}
