package dev.ritsem.http.console.action;

import dev.ritsem.browse.RecordResender;
import dev.ritsem.browse.RecordWriter;
import dev.ritsem.client.Admin;
import dev.ritsem.http.console.action.ConsoleActions.Parts;
import dev.ritsem.registryclient.RemoteRegistry;
import dev.ritsem.registryclient.ValueEncoder;
import dev.ritsem.routing.BrokerClient;
import dev.ritsem.routing.ClusterClient;
import dev.ritsem.security.access.RequestAccess;
import dev.ritsem.server.forwarding.UserBrokers;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The cluster for one user of the console.
 *
 * @param brokers allow what this user may do
 */
record UserCluster(BrokerClient brokers, Parts parts) {
  /** How long a broker may take for a request. */
  private static final int REQUEST_MS_MAX = 3_500;

  /** By which the changes of the console are recorded. */
  static final String CLIENT_ID = "console";

  static UserCluster of(RequestAccess user, Parts parts) {
    return new UserCluster(new UserBrokers(parts.brokers(), parts.self(), user, CLIENT_ID), parts);
  }

  ClusterClient client() {
    return new ClusterClient(brokers, parts.self());
  }

  Admin admin() {
    return Admin.over(client(), parts.retries(), REQUEST_MS_MAX);
  }

  /** The schema registry of the cluster. */
  RemoteRegistry registry() {
    return new RemoteRegistry(brokers, parts.self());
  }

  /** The latest schema of a topic's values, to write with; empty if there is none. */
  CompletionStage<Optional<ValueEncoder>> schema(String topic) {
    return ValueEncoder.ofValues(topic, registry(), parts.threads());
  }

  RecordWriter writer() {
    return new RecordWriter(client(), parts.clock());
  }

  RecordResender resender() {
    return new RecordResender(client(), parts.clock());
  }
}
