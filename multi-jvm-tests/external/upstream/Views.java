package upstream;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.access.ScramImage;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.token.DelegationTokensImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.io.File;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import kafka.cluster.Partition;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.controller.ResultOrError;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.metadata.LeaderAndIsr;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.security.CredentialProvider;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.log.remote.storage.RemoteLogManager;
import org.apache.kafka.storage.internals.epoch.LeaderEpochFileCache;
import org.apache.kafka.storage.internals.log.EpochEntry;
import org.apache.kafka.storage.internals.log.LogManager;
import org.apache.kafka.storage.internals.log.UnifiedLog;

/**
 * What the helpers of Kafka's tests ask a broker while they wait, answered from the metadata that a
 * Ritsem node has.
 */
final class Views {
  private final UpstreamNode node;

  Views(UpstreamNode node) {
    this.node = node;
  }

  Object part(String name, Class<?> type) {
    return switch (name) {
      case "metadataCache" -> metadata().as(type);
      case "socketServer" ->
          new Fake()
              .on("boundPort", a -> node.port(((ListenerName) a[0]).value()))
              .on("config", a -> node.config)
              .as(type);
      case "authorizerPlugin" -> Fake.convert(authorizer(), type);
      case "dataPlaneRequestProcessor" ->
          new Fake()
              .on("metadataCache", a -> metadata().as(KRaftMetadataCache.class))
              .on("authorizerPlugin", a -> authorizer())
              .on(
                  "isConsumerGroupProtocolEnabled",
                  a ->
                      node.cluster.level("group.version") > 0
                          && node.config
                              .getList("group.coordinator.rebalance.protocols")
                              .contains("consumer"))
              .as(type);
      case "groupCoordinator" ->
          new Fake()
              .on(
                  "groupMetadataTopicConfigs",
                  a ->
                      new HashMap<>(
                          Map.of(
                              "cleanup.policy",
                              "compact",
                              "compression.type",
                              "producer",
                              "segment.bytes",
                              "104857600")))
              .on(
                  "partitionFor",
                  a ->
                      Utils.abs(a[0].hashCode())
                          % node.config.getInt("offsets.topic.num.partitions"))
              .as(type);
      case "replicaManager" ->
          new Fake()
              .on("logManager", a -> part("logManager", LogManager.class))
              .on("metadataCache", a -> metadata().as(KRaftMetadataCache.class))
              .on("onlinePartition", a -> replica((TopicPartition) a[0]))
              .on("localLog", a -> log((TopicPartition) a[0]))
              .as(type);
      case "logManager" ->
          new Fake()
              .on("getLog", a -> log((TopicPartition) a[0]))
              .on("liveLogDirs", a -> node.config.logDirs().stream().map(File::new).toList())
              .as(type);
      case "remoteLogManagerOpt" ->
          Fake.convert(
              Optional.ofNullable(StandIn.storageOf(node.id))
                  .map(storage ->
                      new Fake().on("storageManager", a -> storage).as(RemoteLogManager.class)),
              type);
      case "tokenCache" -> new Fake().on("tokens", a -> tokens()).as(type);
      case "credentialProvider" -> credentials();
      case "controller" -> controller().as(type);
      default -> throw StandIn.usesInternals(name);
    };
  }

  /** Tests only count them. */
  private List<?> tokens() {
    return List.copyOf(DelegationTokensImage.of(node.context().images().current()).all());
  }

  private Optional<Plugin<Authorizer>> authorizer() {
    return Optional.ofNullable(node.context().handlers().services().authorizer())
        .map(own -> Plugin.wrapInstance(withAddress(own), null, "authorizer.class.name"));
  }

  /**
   * The harness writes ACLs as a client without an address, which Ritsem's audit log cannot name.
   */
  private static Authorizer withAddress(Authorizer own) {
    ClassLoader loader = Views.class.getClassLoader();
    Class<?> contexts = AuthorizableRequestContext.class;
    return (Authorizer)
        Proxy.newProxyInstance(
            loader,
            new Class<?>[] {Authorizer.class},
            (self, method, args) -> {
              if (args != null && contexts.isInstance(args[0])) {
                Object given = args[0];
                args[0] =
                    Proxy.newProxyInstance(
                        loader,
                        new Class<?>[] {contexts},
                        (context, asked, none) ->
                            asked.getName().equals("clientAddress")
                                ? InetAddress.getLoopbackAddress()
                                : asked.invoke(given, none));
              }
              try {
                return method.invoke(own, args);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private TopicsImage topics() {
    return TopicsImage.of(node.context().images().current());
  }

  private BrokersImage brokers() {
    return BrokersImage.of(node.context().images().current());
  }

  private Optional<TopicImage> topic(Object name) {
    return Optional.ofNullable(topics().find((String) name));
  }

  private Optional<PartitionRegistration> partition(Object topic, Object index) {
    return topic(topic).map(found -> found.partition((Integer) index));
  }

  private static Uuid id(TopicImage topic) {
    return new Uuid(topic.id().mostSignificantBits(), topic.id().leastSignificantBits());
  }

  private Map<String, Uuid> ids() {
    return topics().all().stream().collect(Collectors.toMap(TopicImage::name, Views::id));
  }

  private Map<Uuid, String> names() {
    return topics().all().stream().collect(Collectors.toMap(Views::id, TopicImage::name));
  }

  private static int leader(PartitionRegistration partition) {
    return partition.leader() == null ? -1 : partition.leader().value();
  }

  private Optional<BrokerRegistration> alive(Object id) {
    return (Integer) id < 0
        ? Optional.empty()
        : Optional.ofNullable(brokers().find(new BrokerId((Integer) id)))
            .filter(broker -> !broker.fenced());
  }

  private static Optional<Node> address(BrokerRegistration broker, Object listener) {
    return broker
        .endpoint(((ListenerName) listener).value())
        .map(at ->
            new Node(broker.id().value(), at.host(), at.port(), broker.rack(), broker.fenced()));
  }

  private Fake metadata() {
    return new Fake()
        .on("numPartitions", a -> topic(a[0]).map(found -> found.partitions().size()))
        .on(
            "contains",
            a ->
                a[0] instanceof TopicPartition p
                    ? partition(p.topic(), p.partition()).isPresent()
                    : topic(a[0]).isPresent())
        .on("getAllTopics", a -> ids().keySet())
        .on("getTopicId", a -> ids().getOrDefault(a[0], Uuid.ZERO_UUID))
        .on("getTopicName", a -> Optional.ofNullable(names().get(a[0])))
        .on("topicIdsToNames", a -> names())
        .on("topicNamesToIds", a -> ids())
        .on("topicConfig", a -> topic(a[0]).map(TopicImage::configs).orElse(Map.of()))
        .on(
            "getLeaderAndIsr",
            a ->
                partition(a[0], a[1])
                    .map(p ->
                        new LeaderAndIsr(
                            leader(p),
                            p.leaderEpoch(),
                            p.isr().stream().map(BrokerId::value).collect(Collectors.toList()),
                            LeaderRecoveryState.RECOVERED,
                            p.partitionEpoch())))
        .on(
            "getPartitionLeaderEndpoint",
            a ->
                partition(a[0], a[1])
                    .map(
                        p -> alive(leader(p)).flatMap(b -> address(b, a[2])).orElse(Node.noNode())))
        .on("hasAliveBroker", a -> alive(a[0]).isPresent())
        .on(
            "isBrokerFenced",
            a -> brokers().find(new BrokerId((Integer) a[0])) != null && alive(a[0]).isEmpty())
        .on("getAliveBrokerEpoch", a -> alive(a[0]).map(BrokerRegistration::epoch))
        .on("getAliveBrokerNode", a -> alive(a[0]).flatMap(b -> address(b, a[1])))
        .on(
            "getAliveBrokerNodes",
            a -> brokers().active().stream().flatMap(b -> address(b, a[0]).stream()).toList())
        .on(
            "getBrokerNodes",
            a ->
                brokers().byId().values().stream()
                    .flatMap(b -> address(b, a[0]).stream())
                    .toList());
  }

  private Optional<PartitionRegistration> own(TopicPartition p) {
    return partition(p.topic(), p.partition())
        .filter(found -> node.isRunning() && found.hasReplica(new BrokerId(node.id)));
  }

  private Optional<Object> replica(TopicPartition p) {
    return own(p)
        .map(found ->
            new Fake()
                .on("isLeader", a -> leader(found) == node.id)
                .on(
                    "leaderLogIfLocal",
                    a -> leader(found) == node.id ? Optional.of(offsets(p)) : Optional.empty())
                .on(
                    "leaderReplicaIdOpt",
                    a -> Optional.ofNullable(found.leader()).map(BrokerId::value))
                .on("getLeaderEpoch", a -> found.leaderEpoch())
                .as(Partition.class));
  }

  /**
   * Ritsem makes the directory of an idle replica later than Kafka, so a replica in the metadata
   * counts as a log, too.
   */
  private Optional<Object> log(TopicPartition p) {
    boolean there =
        own(p).isPresent()
            || node.config.logDirs().stream().anyMatch(dir -> new File(dir, p.toString()).exists());
    return there ? Optional.of(offsets(p)) : Optional.empty();
  }

  private UnifiedLog offsets(TopicPartition p) {
    Supplier<LogView> log =
        () -> {
          var id = new dev.ritsem.base.TopicPartition(p.topic(), p.partition());
          StandIn.await(() ->
              node.context().replicas().find(id) != null
                  && node.context().replicas().find(id).view().log() != null);
          return node.context().replicas().find(id).view().log();
        };
    return new Fake()
        .on(
            "dir",
            a ->
                node.config.logDirs().stream()
                    .map(dir -> new File(dir, p.toString()))
                    .filter(File::exists)
                    .findFirst()
                    .orElseThrow(() -> StandIn.usesInternals("the directory of an idle log")))
        .on(
            "leaderEpochCache",
            a ->
                new Fake()
                    .on(
                        "earliestEntry",
                        none ->
                            Optional.of(
                                new EpochEntry(
                                    log.get().epochAt(log.get().logStartOffset()),
                                    log.get().logStartOffset())))
                    .as(LeaderEpochFileCache.class))
        .on("logEndOffset", a -> log.get().logEndOffset())
        .on("logStartOffset", a -> log.get().logStartOffset())
        .on("localLogStartOffset", a -> log.get().localLogStartOffset())
        .on("highWatermark", a -> log.get().highWatermark())
        .on("lastStableOffset", a -> log.get().lastStableOffset())
        .as(UnifiedLog.class);
  }

  private CredentialProvider credentials() {
    CredentialProvider provider = new CredentialProvider(ScramMechanism.mechanismNames(), null);
    StandIn.settle();
    for (var known : ScramImage.of(node.context().images().current()).all()) {
      provider
          .credentialCache
          .cache(known.mechanism(), ScramCredential.class)
          .put(known.user(), new ScramCredential(new byte[0], new byte[0], new byte[0], 4096));
    }
    return provider;
  }

  private Fake controller() {
    return new Fake()
        .on("isActive", a -> true)
        .on(
            "waitForReadyBrokers",
            a -> {
              StandIn.await(() -> brokers().active().size() >= (Integer) a[0]);
              return CompletableFuture.completedFuture(null);
            })
        .on("findAllTopicIds", a -> CompletableFuture.completedFuture(ids()))
        .on(
            "findTopicIds",
            a ->
                CompletableFuture.completedFuture(
                    ((Collection<?>) a[1])
                        .stream()
                            .collect(
                                Collectors.toMap(
                                    name -> name, name -> ResultOrError.of(ids().get(name))))));
  }
}
