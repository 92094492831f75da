package dev.ritsem.broker.server;

import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.wire.protocol.WireRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A request that this node sends to itself for a user. Handlers see it as a connection of that
 * user, with the node's permissions, which is lost when the sender stops waiting.
 *
 * <p>The sender charges the user for the request while it waits. From then on the call does, until
 * it is answered.
 */
public final class LocalUserCall implements Connection, Reply {
  /** The objects of a request and of its handling. */
  private static final int OBJECT_BYTES = 2_048;

  /** A batch of share state, in the request and in its handler's copy. */
  private static final int STATE_BATCH_BYTES = 80;

  /** The ID of a share group is also part of the key by which its request waits. */
  private static final int GROUP_ID_COPIES = 2;

  private final InProcessConnection node;
  private final String account;
  private final ApiMessage request;
  private final Reply reply;
  private final SharedBudget<String>.Claim claim;

  /** Used only on the event loop. */
  private final List<Runnable> closeListeners = new ArrayList<>(0);

  private volatile boolean isLost;

  public LocalUserCall(
      InProcessConnection node,
      String payer,
      ApiMessage request,
      Reply reply,
      SharedBudget<String> budget) {
    this(node, payer, request, reply, budget.pin(payer, 0));
  }

  /**
   * A call that handlers attribute to {@code account}. The claim may have a different owner.
   *
   * @param claim is released with the response
   */
  public LocalUserCall(
      InProcessConnection node,
      String account,
      ApiMessage request,
      Reply reply,
      SharedBudget<String>.Claim claim) {
    this.node = node;
    this.account = account;
    this.request = request;
    this.reply = reply;
    this.claim = claim;
  }

  /** The sender has stopped waiting. Called on the event loop. */
  public void abandon() {
    isLost = true;
    List<Runnable> listeners = List.copyOf(closeListeners);
    closeListeners.clear();
    listeners.forEach(Runnable::run);
    // Without effect if it was answered.
    claim.add(bytes());
  }

  /** What the call and its request take of the heap. */
  public long bytes() {
    return OBJECT_BYTES + dataBytes();
  }

  private long dataBytes() {
    return switch (request) {
      case ProduceRequestData produce ->
          produce.topicData().stream()
              .flatMap(topic -> topic.partitionData().stream())
              .mapToLong(partition -> WireRecords.bytesOf(partition.records()).remaining())
              .sum();
      case WriteShareGroupStateRequestData write -> {
        long batches =
            write.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .mapToLong(partition -> partition.stateBatches().size())
                .sum();
        yield GROUP_ID_COPIES * HeapSize.of(write.groupId()) + STATE_BATCH_BYTES * batches;
      }
      case InitializeShareGroupStateRequestData initialize ->
          GROUP_ID_COPIES * HeapSize.of(initialize.groupId());
      case ReadShareGroupStateRequestData read -> GROUP_ID_COPIES * HeapSize.of(read.groupId());
      case ReadShareGroupStateSummaryRequestData summary ->
          GROUP_ID_COPIES * HeapSize.of(summary.groupId());
      case DeleteShareGroupStateRequestData delete ->
          GROUP_ID_COPIES * HeapSize.of(delete.groupId());
      default ->
          request instanceof EnvelopeRequestData envelope ? envelope.requestData().limit() : 0;
    };
  }

  @Override
  public String listenerName() {
    return node.listenerName();
  }

  @Override
  public ScheduledExecutorService eventLoop() {
    return node.eventLoop();
  }

  @Override
  public String account() {
    return account;
  }

  @Override
  public Object orderKey() {
    return List.of(node, account);
  }

  @Override
  public boolean isForwarded() {
    return true;
  }

  @Override
  public boolean isLost() {
    return isLost;
  }

  @Override
  public void onClose(Runnable listener) {
    if (isLost) {
      listener.run();
    } else {
      closeListeners.add(listener);
    }
  }

  @Override
  public void forgetOnClose(Runnable listener) {
    closeListeners.remove(listener);
  }

  @Override
  public boolean isAbandoned() {
    return isLost;
  }

  @Override
  public void hold(long bytes) {
    claim.add(bytes);
  }

  @Override
  public void send(ApiMessage response) {
    claim.release();
    reply.send(response);
  }

  @Override
  public void sendNothing() {
    claim.release();
    reply.sendNothing();
  }

  @Override
  public void closeConnection(String reason) {
    claim.release();
    reply.closeConnection(reason);
  }
}
