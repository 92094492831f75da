package dev.ritsem.tool.connect;

import java.lang.reflect.Field;
import org.apache.kafka.connect.cli.ConnectDistributed;
import org.apache.kafka.connect.connector.policy.ConnectorClientConfigOverridePolicy;
import org.apache.kafka.connect.runtime.distributed.DistributedConfig;
import org.apache.kafka.connect.runtime.distributed.DistributedHerder;
import org.apache.kafka.connect.runtime.isolation.Plugins;
import org.apache.kafka.connect.runtime.rest.RestClient;
import org.apache.kafka.connect.runtime.rest.RestServer;

/** Runs Kafka Connect with a {@link WorkerRestClient} in place of its own client. */
public final class WorkerMain extends ConnectDistributed {
  private WorkerMain(String[] arguments) {
    super(arguments);
  }

  public static void main(String[] arguments) {
    new WorkerMain(arguments).run();
  }

  @Override
  protected DistributedHerder createHerder(
      DistributedConfig config,
      String workerId,
      Plugins plugins,
      ConnectorClientConfigOverridePolicy policy,
      RestServer server,
      RestClient replaced) {
    RestClient client = new WorkerRestClient(config);
    try {
      // Connect has no hook for the client that forwards requests. The server has not used it yet.
      Field field = server.getClass().getDeclaredField("restClient");
      field.setAccessible(true);
      field.set(server, client);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "cannot secure requests between workers in this version of Kafka Connect", e);
    }
    return super.createHerder(config, workerId, plugins, policy, server, client);
  }
}
