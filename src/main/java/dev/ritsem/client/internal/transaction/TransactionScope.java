package dev.ritsem.client.internal.transaction;

import dev.ritsem.base.ProducerIdAndEpoch;
import dev.ritsem.client.internal.producer.ProducerTransaction;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The open transaction, as its producer sees it: producer id, protocol, and registered partitions.
 *
 * <p>With protocol V1 a partition is registered before records are sent to it. The coordinator
 * knows the transaction once anything was sent that can register a partition or group.
 */
final class TransactionScope implements ProducerTransaction {
  private final String transactionalId;
  private TransactionProtocol protocol = TransactionProtocol.V1;
  private ProducerIdAndEpoch producer = ProducerIdAndEpoch.NONE;
  private final Set<TopicPartition> unregistered = new LinkedHashSet<>();
  private final Set<TopicPartition> registered = new HashSet<>();
  private boolean known;

  TransactionScope(String transactionalId) {
    this.transactionalId = transactionalId;
  }

  @Override
  public String transactionalId() {
    return transactionalId;
  }

  @Override
  public ProducerIdAndEpoch producer() {
    return producer;
  }

  TransactionProtocol protocol() {
    return protocol;
  }

  void protocol(TransactionProtocol chosen) {
    protocol = chosen;
    if (chosen == TransactionProtocol.V2) {
      unregistered.clear();
    }
  }

  @Override
  public void appended(TopicPartition partition) {
    if (protocol == TransactionProtocol.V1 && !registered.contains(partition)) {
      unregistered.add(partition);
    }
  }

  @Override
  public boolean isOpen(TopicPartition partition) {
    return protocol == TransactionProtocol.V2 || registered.contains(partition);
  }

  @Override
  public void sending(TopicPartition partition) {
    known = true;
  }

  @Override
  public short produceVersionMax() {
    return protocol.highestVersion(ApiKeys.PRODUCE);
  }

  /** Whether the coordinator may know the transaction. */
  boolean isKnown() {
    return known;
  }

  /** A request is being sent that registers a partition or group. */
  void registering() {
    known = true;
  }

  /** Partitions to be registered before anything of them is sent. */
  Set<TopicPartition> unregistered() {
    return Set.copyOf(unregistered);
  }

  void registered(Set<TopicPartition> partitions) {
    registered.addAll(partitions);
    unregistered.removeAll(partitions);
  }

  /** Sets the producer id. Records that were taken before belong to its first transaction. */
  void producer(ProducerIdAndEpoch given) {
    producer = given;
  }

  /** Starts the next transaction, under this producer id and epoch. */
  void next(ProducerIdAndEpoch producer) {
    this.producer = producer;
    unregistered.clear();
    registered.clear();
    known = false;
  }
}
