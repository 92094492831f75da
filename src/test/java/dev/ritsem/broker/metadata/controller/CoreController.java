package dev.ritsem.broker.metadata.controller;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.metadata.MetadataSubjects;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokerRequest.RegisterBroker;
import dev.ritsem.broker.metadata.broker.BrokerRequest.UnfenceBroker;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.config.DynamicBrokerSettings;
import dev.ritsem.broker.metadata.config.EffectiveSettings;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.quorum.QuorumStatus;
import dev.ritsem.broker.metadata.quota.MutationQuotas;
import dev.ritsem.broker.metadata.topic.LogConfigRules;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicResult;
import dev.ritsem.testing.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The controller without an actor and without a journal, for tests of what stands above it: the
 * real core decides, and every call is answered before it returns.
 */
public final class CoreController implements Controller {
  public static final String CLUSTER_ID = ClusterFixture.CLUSTER_ID;

  private final ImagePublisher publisher = new ImagePublisher();
  private final ControllerCore core;
  private ClusterImage image = ClusterImage.EMPTY;
  private @Nullable WireException refusal;
  private QuorumStatus quorum = new QuorumStatus(null, 0, 0, List.of(), List.of());

  public CoreController(ControllerSettings settings, Settings broker) {
    Random random = Seeds.random(1);
    this.core =
        MetadataSubjects.control(
            settings,
            ClusterFixture.configRules(new LogConfigRules(() -> broker)),
            registered -> false,
            new MutationQuotas(Settings.defaults(), SystemClock.INSTANCE),
            ClockAndRandomness.of(SystemClock.INSTANCE, random));
    commit(core.start(image, CLUSTER_ID, new BrokerId(1)));
  }

  /** The settings of a broker that follows this controller. */
  public EffectiveSettings settingsOf(BrokerId broker, Settings atStart) {
    return new EffectiveSettings(
        atStart, new DynamicBrokerSettings(LogSettings.all()), publisher(), broker);
  }

  /** One with default settings, and active brokers 1 to {@code count}, without hosts. */
  public static CoreController ofBrokers(int count) {
    CoreController controller =
        new CoreController(ControllerSettings.of(Settings.defaults()), Settings.defaults());
    for (int id = 1; id <= count; id++) {
      controller.start(id, new Endpoint("PLAINTEXT", "PLAINTEXT", "", 9090 + id));
    }
    return controller;
  }

  /** Registers a broker and makes it active. */
  public BrokerRegistration start(int id, Endpoint... endpoints) {
    BrokerRegistration registered =
        ask(new RegisterBroker(
                new BrokerId(id),
                CLUSTER_ID,
                new UUID(id, image.version()),
                List.of(endpoints),
                "rack-" + id,
                List.of()))
            .toCompletableFuture()
            .join();
    return ask(new UnfenceBroker(registered.id(), registered.epoch())).toCompletableFuture().join();
  }

  /** Creates a topic that must be possible. */
  public TopicResult create(NewTopic topic) {
    TopicResult result =
        ask(new CreateTopics(List.of(topic), false)).toCompletableFuture().join().get(0);
    if (!result.succeeded()) {
      throw new AssertionError(result.toString());
    }
    return result;
  }

  /** From now on refuses every request as a whole. */
  public void refuseAll(WireException why) {
    refusal = why;
  }

  /** What to say about the quorum from now on. */
  public void quorum(QuorumStatus status) {
    quorum = status;
  }

  public ImagePublisher publisher() {
    return publisher;
  }

  public ClusterImage image() {
    return image;
  }

  @Override
  @SuppressWarnings("unchecked") // a QuorumStatus is what the request asks for
  public synchronized <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
    if (refusal != null) {
      return CompletableFuture.failedFuture(refusal);
    }
    if (request instanceof DescribeQuorum) {
      return CompletableFuture.completedFuture((R) quorum);
    }
    try {
      return CompletableFuture.completedFuture(commit(core.decide(image, request)));
    } catch (WireException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private <T> T commit(ControllerResult<T> result) {
    image = image.applyAll(result.events());
    publisher.publish(image);
    return result.reply();
  }
}
