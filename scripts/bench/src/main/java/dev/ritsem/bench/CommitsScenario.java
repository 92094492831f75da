package dev.ritsem.bench;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Many groups of one member each, every member on a connection of its own, that commit the offset
 * of one partition at a steady rate: what a commit costs the broker. The members have joined by the
 * classic protocol, with a session so long that nothing but commits happens.
 */
final class CommitsScenario {
  private static final int ANSWER_LIMIT_MS = 60_000;

  private final String topic;
  private final List<GroupConnection> members = new ArrayList<>();
  private long answered;

  private CommitsScenario(String topic) {
    this.topic = topic;
  }

  static void run(Parameters parameters, Measurement measurement) throws Exception {
    int groups = parameters.number("groups", 1000);
    int rate = parameters.number("rate", 1);
    int warmup = parameters.number("warmup", 10);
    int duration = parameters.number("duration", 20);
    int replicas = parameters.replicationFactor();
    parameters.refuseUnused();
    String topic = Topics.fresh("commits");
    Topics.create(topic, 6, replicas);
    CommitsScenario scenario = new CommitsScenario(topic);
    try {
      scenario.join(groups);
      scenario.commit(groups * rate, warmup);
      scenario.answered = 0;
      MeasuredProcess.Window window = new MeasuredProcess.Window();
      scenario.commit(groups * rate, duration);
      double wall = window.close(measurement);
      measurement.put("commits_per_s", scenario.answered / wall);
      measurement.put(
          "broker_cpu_us_per_commit",
          measurement.get("broker_cpu_s") * 1e6 / Math.max(1, scenario.answered));
    } finally {
      scenario.members.forEach(GroupConnection::close);
      Topics.delete(topic);
    }
  }

  /** All of them at once, step by step, so that they wait for the coordinator together. */
  private void join(int groups) throws Exception {
    List<String> names = new ArrayList<>();
    for (int g = 0; g < groups; g++) {
      names.add(topic + "-" + g);
    }
    Map<String, InetSocketAddress> coordinators = GroupConnection.coordinators(names);
    for (String name : names) {
      members.add(new GroupConnection(name, coordinators.get(name), ANSWER_LIMIT_MS));
    }
    for (GroupConnection member : members) {
      member.sendJoin();
    }
    for (GroupConnection member : members) {
      member.receiveMemberId();
      member.sendJoin();
    }
    for (GroupConnection member : members) {
      member.receiveJoined();
      member.sendSync();
    }
    for (GroupConnection member : members) {
      member.receiveSynced();
    }
  }

  /**
   * Open loop: each member in turn. It has had a whole round for its last answer, so reading that
   * hardly ever waits.
   */
  private void commit(int perSecond, int seconds) throws Exception {
    OpenLoop loop = new OpenLoop(perSecond);
    for (int i = 0; i < perSecond * seconds; i++) {
      loop.next();
      GroupConnection member = members.get(i % members.size());
      collect(member);
      member.sendCommit(topic, i % 6, i);
    }
    for (GroupConnection member : members) {
      collect(member);
    }
  }

  private void collect(GroupConnection member) throws Exception {
    if (member.isWaiting()) {
      short error = member.receiveCommitted();
      answered++;
      if (error != 0) {
        throw new IllegalStateException("a commit was refused: error " + error);
      }
    }
  }
}
