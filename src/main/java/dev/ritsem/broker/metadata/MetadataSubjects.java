package dev.ritsem.broker.metadata;

import dev.ritsem.base.time.ClockAndRandomness;
import dev.ritsem.broker.metadata.access.AclControl;
import dev.ritsem.broker.metadata.access.AclRequest;
import dev.ritsem.broker.metadata.access.AclsImage;
import dev.ritsem.broker.metadata.access.ScramControl;
import dev.ritsem.broker.metadata.access.ScramImage;
import dev.ritsem.broker.metadata.access.ScramRequest;
import dev.ritsem.broker.metadata.backup.BackupControl;
import dev.ritsem.broker.metadata.backup.BackupRequest;
import dev.ritsem.broker.metadata.backup.BackupsImage;
import dev.ritsem.broker.metadata.balance.BalanceControl;
import dev.ritsem.broker.metadata.balance.BalanceImage;
import dev.ritsem.broker.metadata.balance.BalanceRequest;
import dev.ritsem.broker.metadata.broker.BrokerControl;
import dev.ritsem.broker.metadata.broker.BrokerLiveness;
import dev.ritsem.broker.metadata.broker.BrokerRequest;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.config.BrokerConfigsImage;
import dev.ritsem.broker.metadata.config.ConfigControl;
import dev.ritsem.broker.metadata.config.ConfigRequest;
import dev.ritsem.broker.metadata.config.GroupConfigsImage;
import dev.ritsem.broker.metadata.controller.ControllerCore;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.feature.FeatureControl;
import dev.ritsem.broker.metadata.feature.FeatureRequest;
import dev.ritsem.broker.metadata.feature.FeaturesImage;
import dev.ritsem.broker.metadata.history.HistoryControl;
import dev.ritsem.broker.metadata.history.HistoryImage;
import dev.ritsem.broker.metadata.history.HistoryRequest;
import dev.ritsem.broker.metadata.image.ImageFormat;
import dev.ritsem.broker.metadata.link.LinkControl;
import dev.ritsem.broker.metadata.link.LinkRequest;
import dev.ritsem.broker.metadata.link.LinksImage;
import dev.ritsem.broker.metadata.producer.ProducerIdControl;
import dev.ritsem.broker.metadata.producer.ProducerIdRequest;
import dev.ritsem.broker.metadata.producer.ProducerIdsImage;
import dev.ritsem.broker.metadata.quota.ClientQuotaControl;
import dev.ritsem.broker.metadata.quota.ClientQuotaRequest;
import dev.ritsem.broker.metadata.quota.ClientQuotasImage;
import dev.ritsem.broker.metadata.quota.MutationQuotas;
import dev.ritsem.broker.metadata.telemetry.ClientMetricsControl;
import dev.ritsem.broker.metadata.telemetry.ClientMetricsImage;
import dev.ritsem.broker.metadata.telemetry.ClientMetricsRequest;
import dev.ritsem.broker.metadata.token.DelegationTokenControl;
import dev.ritsem.broker.metadata.token.DelegationTokenRequest;
import dev.ritsem.broker.metadata.token.DelegationTokensImage;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.TopicControl;
import dev.ritsem.broker.metadata.topic.TopicRequest;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.metadata.voter.VotersControl;
import dev.ritsem.broker.metadata.voter.VotersImage;
import dev.ritsem.broker.metadata.voter.VotersRequest;
import java.util.List;

/** The list of all metadata subjects. */
public final class MetadataSubjects {
  /** The format of images and events, on disk and between nodes. */
  public static final ImageFormat FORMAT =
      new ImageFormat(
          List.of(
              ProducerIdsImage.PART,
              FeaturesImage.PART,
              BrokerConfigsImage.PART,
              GroupConfigsImage.PART,
              ScramImage.PART,
              DelegationTokensImage.PART,
              ClientQuotasImage.PART,
              ClientMetricsImage.PART,
              VotersImage.PART,
              BalanceImage.PART,
              HistoryImage.PART,
              AclsImage.PART,
              BrokersImage.PART,
              TopicsImage.PART,
              DeletedTopicsImage.PART,
              LinksImage.PART,
              BackupsImage.PART));

  /** The request types that the controller accepts. */
  public static final List<Class<?>> REQUESTS =
      List.of(
          ProducerIdRequest.class,
          FeatureRequest.class,
          ConfigRequest.class,
          ScramRequest.class,
          DelegationTokenRequest.class,
          ClientQuotaRequest.class,
          ClientMetricsRequest.class,
          VotersRequest.class,
          BalanceRequest.class,
          HistoryRequest.class,
          AclRequest.class,
          BrokerRequest.class,
          TopicRequest.class,
          DeletedTopicRequest.class,
          LinkRequest.class,
          BackupRequest.class);

  private MetadataSubjects() {}

  /**
   * Creates the controller's core with all subjects.
   *
   * @param mutations limits how many partitions clients create and delete
   * @param sources of ids, of the time of changes in the history, and of the choice among equally
   *     suitable brokers
   */
  public static ControllerCore control(
      ControllerSettings settings,
      ConfigRules configs,
      BrokerLiveness liveness,
      MutationQuotas mutations,
      ClockAndRandomness sources) {
    TopicControl topics = new TopicControl(settings, configs.topics(), sources, mutations);
    return new ControllerCore(
        List.of(
            new ProducerIdControl(sources.random()),
            new FeatureControl(),
            new ConfigControl(configs.brokers(), configs.groups()),
            new ScramControl(),
            new DelegationTokenControl(),
            new ClientQuotaControl(),
            new ClientMetricsControl(),
            new VotersControl(),
            new BalanceControl(topics),
            new HistoryControl(sources.clock(), configs.brokers()),
            new AclControl(),
            new LinkControl(topics.mirrors(), sources),
            new BackupControl(),
            new BrokerControl(liveness, topics),
            topics));
  }
}
