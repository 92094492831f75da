package dev.ritsem.broker.metadata.controller;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.metadata.MetadataSubjects;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokerRequest.BrokerHeartbeat;
import dev.ritsem.broker.metadata.broker.BrokerRequest.FenceBrokers;
import dev.ritsem.broker.metadata.broker.BrokerRequest.RegisterBroker;
import dev.ritsem.broker.metadata.broker.HeartbeatReply;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.quota.MutationQuotas;
import dev.ritsem.broker.metadata.topic.LogConfigRules;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicResult;
import java.util.List;
import java.util.Random;

/** The controller's core, with its decisions not yet committed: for the simulation. */
public final class ControllerDecisions {
  private final ControllerCore core;

  public ControllerDecisions(Random random) {
    this.core =
        MetadataSubjects.control(
            ControllerSettings.of(Settings.defaults()),
            ClusterFixture.configRules(new LogConfigRules(Settings::defaults, settings -> true)),
            registered -> false,
            new MutationQuotas(Settings.defaults(), SystemClock.INSTANCE),
            ClockAndRandomness.of(SystemClock.INSTANCE, random));
  }

  /**
   * What to commit, and what to answer then.
   *
   * @param writes one after the other, each all or none
   * @param <T> the answer
   */
  public record Decision<T>(List<List<MetadataEvent>> writes, T reply) {}

  public Decision<Integer> start(ClusterImage image, String clusterId, BrokerId controller) {
    return decision(core.start(image, clusterId, controller));
  }

  public Decision<List<TopicResult>> createTopics(ClusterImage image, List<NewTopic> topics) {
    return decision(core.decide(image, new CreateTopics(topics, false)));
  }

  public Decision<BrokerRegistration> register(ClusterImage image, RegisterBroker request) {
    return decision(core.decide(image, request));
  }

  /** Fences several brokers at once, as the failure detector requests it. */
  public Decision<Integer> fence(ClusterImage image, FenceBrokers request) {
    return decision(core.decide(image, request));
  }

  public Decision<HeartbeatReply> heartbeat(ClusterImage image, BrokerHeartbeat heartbeat) {
    return decision(core.decide(image, heartbeat));
  }

  private static <T> Decision<T> decision(ControllerResult<T> result) {
    return new Decision<>(result.writes(), result.reply());
  }
}
