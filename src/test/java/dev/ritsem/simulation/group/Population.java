package dev.ritsem.simulation.group;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The members: who they are, who comes next, and whether all is well with them. */
final class Population {
  private final GroupEnvironment environment;
  private final GroupScenario scenario;
  private final List<GroupClient> clients = new ArrayList<>();
  private int named;
  private boolean isLate;

  Population(GroupEnvironment environment, GroupScenario scenario) {
    this.environment = environment;
    this.scenario = scenario;
  }

  /** The clients whose processes exist, even if they stand still. */
  List<GroupClient> clients() {
    clients.removeIf(GroupClient::isGone);
    return clients;
  }

  /** From now on those who come speak the protocol that the group is to have in the end. */
  void late() {
    isLate = true;
  }

  void add() {
    named++;
    start("m" + named, scenario.isStatic() ? "i" + named : null);
  }

  /** A dead member restarts, with the same instance id if it had one. */
  void addAgain(GroupClient gone) {
    if (gone.instanceId() == null) {
      add();
    } else {
      start(gone.name(), gone.instanceId());
    }
  }

  private void start(String name, @Nullable String instanceId) {
    GroupClient client =
        switch (scenario.course()) {
          case EAGER -> classic(name, instanceId, ClientAssignor.RANGE);
          case COOPERATIVE -> classic(name, instanceId, ClientAssignor.COOPERATIVE);
          case CONSUMER -> modern(name, instanceId);
          case TO_CONSUMER -> isLate ? modern(name, instanceId) : anyClassic(name, instanceId);
          case TO_CLASSIC -> isLate ? anyClassic(name, instanceId) : modern(name, instanceId);
          case MIXED ->
              environment.random.nextBoolean()
                  ? modern(name, instanceId)
                  : anyClassic(name, instanceId);
        };
    environment.trace.note(name + " starts as " + client.getClass().getSimpleName());
    clients.add(client);
    client.start();
  }

  private GroupClient classic(String name, @Nullable String instanceId, ClientAssignor assignor) {
    return new ClassicClient(name, instanceId, assignor, environment);
  }

  private GroupClient modern(String name, @Nullable String instanceId) {
    return new ModernClient(name, instanceId, environment);
  }

  /** All classic members of a group have the same assignor, or they would have none in common. */
  private GroupClient anyClassic(String name, @Nullable String instanceId) {
    return classic(
        name,
        instanceId,
        scenario.partitions() % 2 == 0 ? ClientAssignor.RANGE : ClientAssignor.COOPERATIVE);
  }

  /** Whether each partition has one owner, and all members have applied their assignments. */
  boolean isSettled() {
    int owned = 0;
    boolean[] has = new boolean[environment.partitions()];
    for (GroupClient client : clients()) {
      if (!client.isSettled()) {
        return false;
      }
      for (int partition : client.owned()) {
        has[partition] = true;
        owned++;
      }
    }
    for (boolean one : has) {
      if (!one) {
        return false;
      }
    }
    return owned == has.length;
  }

  /** Answered heartbeats of the member that had most. */
  int heartbeats() {
    return clients().stream().mapToInt(GroupClient::heartbeats).max().orElse(0);
  }

  /** Generations or epochs of all, to see whether anything moves. */
  List<Integer> generations() {
    return clients().stream().map(GroupClient::generation).toList();
  }
}
