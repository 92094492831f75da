package dev.ritsem.service.console.action;

import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.client.Admin;
import dev.ritsem.client.internal.admin.ClusterGroups;
import dev.ritsem.client.internal.browse.RecordResender;
import dev.ritsem.client.internal.browse.RecordWriter;
import dev.ritsem.client.internal.diagnostics.ClusterOperations;
import dev.ritsem.service.console.action.ConsoleActions.Parts;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import dev.ritsem.wire.registryclient.ValueEncoder;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.ClusterClient;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The cluster for one user of the console. */
record UserCluster(RequestAccess user, Parts parts) {

  /** By which the changes of the console are recorded. */
  static final String CLIENT_ID = "console";

  static UserCluster of(RequestAccess user, Parts parts) {
    return new UserCluster(user, parts);
  }

  private BrokerClient brokers() {
    return parts.node().brokersOf(user, CLIENT_ID);
  }

  ClusterClient client() {
    return new ClusterClient(brokers(), parts.node().nodeId());
  }

  Admin admin() {
    return parts.node().adminOf(user, CLIENT_ID).admin();
  }

  ClusterGroups groups() {
    return new ClusterGroups(parts.node().adminOf(user, CLIENT_ID));
  }

  ClusterOperations operations() {
    return new ClusterOperations(parts.node().adminOf(user, CLIENT_ID));
  }

  /** The schema registry of the cluster. */
  RemoteRegistry registry() {
    return new RemoteRegistry(brokers(), parts.node().nodeId());
  }

  /** Uses the latest schema of a topic's values while it is charged; empty if there is none. */
  <T> CompletionStage<Optional<T>> withSchema(String topic, Function<ValueEncoder, T> use) {
    return ValueEncoder.ofValues(
        topic,
        registry(),
        parts.schemaThreads().of(user.account()),
        parts.node().memory().newPeakMemory(user.account()),
        use);
  }

  RecordWriter writer() {
    return new RecordWriter(client(), parts.node().clock());
  }

  RecordResender resender(PeakMemory memory) {
    return new RecordResender(
        client(), parts.threads().of(user.account()), memory, parts.node().clock());
  }
}
