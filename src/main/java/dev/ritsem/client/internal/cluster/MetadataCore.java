package dev.ritsem.client.internal.cluster;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Backoff;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.BrokersUnavailableException;
import dev.ritsem.client.internal.transport.ConnectionPurpose;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the cluster metadata up to date: one request at a time, at once after a stale leader, with
 * growing pauses while responses do not help. After a failure it asks another broker: known ones
 * first, then the bootstrap servers. It also notes for how long no broker has responded, and why.
 */
public final class MetadataCore implements ClientCore {
  private final List<BrokerAddress> bootstrap;
  private final MetadataLimits limits;
  private final Backoff backoff;
  private final Set<String> wanted = new LinkedHashSet<>();
  private final Set<Uuid> wantedIds = new LinkedHashSet<>();
  private final Map<String, String> failures = new LinkedHashMap<>();

  private ClusterMetadata current = ClusterMetadata.EMPTY;
  private boolean asking;
  private boolean stale = true;
  private boolean wantedGrew;
  private boolean wantsAll;
  private long askNotBeforeMs;
  private long askedMs;
  private int fruitless;
  private int target;
  private long lastResponseMs;

  /** A broker does not accept this client's credentials, or this client not the broker's. */
  private @Nullable AuthenticationException rejection;

  public MetadataCore(
      List<BrokerAddress> bootstrap, MetadataLimits limits, RandomGenerator random, long nowMs) {
    this.bootstrap = List.copyOf(bootstrap);
    this.limits = limits;
    this.backoff = new Backoff(limits.retryBackoffMs(), limits.retryBackoffMaxMs(), random);
    this.target = random.nextInt(bootstrap.size());
    this.lastResponseMs = nowMs;
  }

  public ClusterMetadata current() {
    return current;
  }

  /** Requests this topic from now on, at once if it is new. */
  public void want(String topic) {
    if (wanted.add(topic)) {
      stale = true;
      wantedGrew = true;
    }
  }

  /** Requests the topic by id until its name is known, and by name after that. */
  public void want(Uuid topicId) {
    wantedIds.add(topicId);
    stale = true;
  }

  /** Requests all topics from now on. */
  public void wantAll() {
    wantsAll = true;
    stale = true;
    wantedGrew = true;
  }

  /** Requests new metadata: a broker rejected a request that the current metadata suggested. */
  public void markStale() {
    stale = true;
  }

  /** A broker for requests that every broker can answer. */
  public BrokerAddress anyBroker() {
    List<BrokerAddress> candidates = candidates();
    return candidates.get(Math.floorMod(target, candidates.size()));
  }

  /** Takes a leader from a produce or fetch response (KIP-951). */
  public void onLeader(
      TopicPartition partition, int leaderId, int leaderEpoch, @Nullable BrokerAddress address) {
    if (leaderId >= 0 && leaderEpoch >= 0) {
      current = current.withLeader(partition, leaderId, leaderEpoch, address);
    }
  }

  /** A broker responded. */
  public void onBrokerResponded(long nowMs) {
    lastResponseMs = nowMs;
    failures.clear();
  }

  /** A request to this broker failed. */
  public void onUnreachable(BrokerAddress broker, Throwable failure) {
    failures.put(
        broker.host() + ":" + broker.port(),
        Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
    if (failure instanceof AuthenticationException rejected) {
      rejection = rejected;
    }
    stale = true;
  }

  /**
   * The reason to give up: a failed authentication, which is not repeated, or no broker that has
   * been reached for too long. Null if there is none.
   */
  public @Nullable KafkaException unavailability(long nowMs) {
    if (rejection != null) {
      return rejection;
    }
    if (failures.isEmpty()) {
      // An idle client gets no responses either, so the time without them counts from a failure on.
      lastResponseMs = nowMs;
      return null;
    }
    long silentMs = nowMs - lastResponseMs;
    if (silentMs < limits.unavailableMaxMs()) {
      return null;
    }
    return new BrokersUnavailableException(
        "no broker could be reached for %s ms; tried %s".formatted(silentMs, outage()));
  }

  /** The addresses that have failed since the last response, with the reasons; null if none has. */
  public @Nullable String outage() {
    List<String> tried = new ArrayList<>();
    failures.forEach((address, reason) -> tried.add(address + " (" + reason + ")"));
    return tried.isEmpty() ? null : String.join(", ", tried);
  }

  @Override
  public void poll(long nowMs, Consumer<OutgoingRequest> out) {
    if (asking || nowMs < wakeAtMs()) {
      return;
    }
    asking = true;
    stale = false;
    wantedGrew = false;
    askedMs = nowMs;
    MetadataRequestData request =
        new MetadataRequestData().setAllowAutoTopicCreation(limits.autoCreateTopics());
    List<MetadataRequestTopic> topics = new ArrayList<>();
    wanted.forEach(topic -> topics.add(new MetadataRequestTopic().setName(topic)));
    // By name where it is known: an id means nothing to brokers that are too old for it.
    wantedIds.forEach(id -> topics.add(new MetadataRequestTopic().setName(null).setTopicId(id)));
    request.setTopics(wantsAll ? null : topics);
    BrokerAddress broker = anyBroker();
    out.accept(
        new OutgoingRequest(broker, ConnectionPurpose.REQUESTS, ApiKeys.METADATA, request, this));
  }

  @Override
  public long wakeAtMs() {
    if (asking) {
      return Long.MAX_VALUE;
    }
    if (wantedGrew) {
      return Long.MIN_VALUE;
    }
    return stale ? askNotBeforeMs : Clock.later(askedMs, limits.maxAgeMs());
  }

  @Override
  public void onResponse(OutgoingRequest request, ApiMessage response, long nowMs) {
    asking = false;
    onBrokerResponded(nowMs);
    MetadataResponseData metadata = (MetadataResponseData) response;
    current = current.after(metadata);
    nameThoseKnownById();
    boolean helped = !metadata.brokers().isEmpty();
    for (MetadataResponseTopic topic : metadata.topics()) {
      ErrorCode error = ErrorCode.of(topic.errorCode());
      if (error == ErrorCode.UNKNOWN_TOPIC_ID) {
        wantedIds.remove(topic.topicId());
      }
      helped &= !error.retriable() && topic.partitions().stream().allMatch(p -> p.leaderId() >= 0);
    }
    fruitless = helped ? 0 : fruitless + 1;
    stale |= !helped;
    // Even a helpful response is not asked for again at once: it may be older than what made it
    // necessary.
    askNotBeforeMs = nowMs + backoff.pauseMs(Math.max(1, fruitless));
  }

  private void nameThoseKnownById() {
    Iterator<Uuid> ids = wantedIds.iterator();
    while (ids.hasNext()) {
      String name = current.name(ids.next());
      if (name != null) {
        ids.remove();
        wanted.add(name);
      }
    }
  }

  @Override
  public void onFailure(OutgoingRequest request, Throwable failure, long nowMs) {
    asking = false;
    onUnreachable(request.broker(), failure);
    target++;
    fruitless++;
    // One round over all addresses goes without pauses.
    boolean roundOver = fruitless % candidates().size() == 0;
    askNotBeforeMs = roundOver ? nowMs + backoff.pauseMs(fruitless / candidates().size()) : nowMs;
  }

  private List<BrokerAddress> candidates() {
    List<BrokerAddress> all = new ArrayList<>(current.brokers().values());
    all.sort((a, b) -> Integer.compare(a.brokerId(), b.brokerId()));
    all.addAll(bootstrap);
    return all;
  }
}
