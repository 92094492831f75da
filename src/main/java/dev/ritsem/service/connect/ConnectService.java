package dev.ritsem.service.connect;

import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.broker.http.UserMemory;
import dev.ritsem.client.internal.connect.WorkerEndpoints;
import dev.ritsem.service.Service;
import dev.ritsem.service.ServiceContext;
import java.util.List;

/** The REST API of Kafka Connect, for the users of this node. */
public final class ConnectService implements Service {
  private static final String PREFIX = "/connect";

  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(WorkerEndpoints.section());
  }

  @Override
  public void start(ServiceContext node) {
    node.serve(
        PREFIX,
        () ->
            ConnectRoutes.of(
                new ConnectWorkers(node::settings, new UserMemory(node.memory())), PREFIX));
  }
}
