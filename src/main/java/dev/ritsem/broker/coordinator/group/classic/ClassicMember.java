package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.Member;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicProtocol;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A member of a classic group: the data of its last JoinGroup and its pending requests. Changes
 * that {@link GroupMembers} counts are made through that class.
 */
final class ClassicMember {
  private final String memberId;
  private final @Nullable String instanceId;
  private final String clientId;
  private final String clientHost;

  private int rebalanceTimeoutMs;
  private int sessionTimeoutMs;
  private List<ClassicProtocol> protocols;

  /** Whether the member has not received a response yet, so that it cannot send heartbeats. */
  private boolean fresh;

  private long lastRequestMs;

  private @Nullable ResponseCallback<JoinGroupResult> join;
  private @Nullable ResponseCallback<SyncGroupResult> sync;
  private boolean skipsInterim;
  private @Nullable ResponseCallback<ErrorCode> heartbeat;
  private long heartbeatHeldSinceMs;

  ClassicMember(
      String memberId,
      @Nullable String instanceId,
      String clientId,
      String clientHost,
      int rebalanceTimeoutMs,
      int sessionTimeoutMs,
      List<ClassicProtocol> protocols) {
    this.memberId = memberId;
    this.instanceId = instanceId;
    this.clientId = clientId;
    this.clientHost = clientHost;
    this.rebalanceTimeoutMs = rebalanceTimeoutMs;
    this.sessionTimeoutMs = sessionTimeoutMs;
    this.protocols = List.copyOf(protocols);
  }

  /** Creates a new member with the id that it was given. */
  static ClassicMember joining(JoinGroup request, String memberId) {
    ClassicMember member =
        new ClassicMember(
            memberId,
            request.instanceId(),
            request.clientId(),
            request.clientHost(),
            request.rebalanceTimeoutMs(),
            request.sessionTimeoutMs(),
            request.protocols());
    member.fresh = true;
    return member;
  }

  /** Restores a member from the log, which only has its metadata for the chosen protocol. */
  static ClassicMember logged(Member member, @Nullable String protocolName) {
    return new ClassicMember(
        member.memberId(),
        member.instanceId(),
        member.clientId(),
        member.clientHost(),
        member.rebalanceTimeoutMs(),
        member.sessionTimeoutMs(),
        protocolName == null
            ? List.of()
            : List.of(new ClassicProtocol(protocolName, member.subscription())));
  }

  /** Takes over a member from the consumer protocol. */
  static ClassicMember migrated(GroupMigration.Member member) {
    return new ClassicMember(
        member.memberId(),
        member.instanceId(),
        member.clientId(),
        member.clientHost(),
        member.rebalanceTimeoutMs(),
        member.sessionTimeoutMs(),
        member.protocols());
  }

  String memberId() {
    return memberId;
  }

  @Nullable String instanceId() {
    return instanceId;
  }

  boolean isStatic() {
    return instanceId != null;
  }

  String clientId() {
    return clientId;
  }

  String clientHost() {
    return clientHost;
  }

  int rebalanceTimeoutMs() {
    return rebalanceTimeoutMs;
  }

  int sessionTimeoutMs() {
    return sessionTimeoutMs;
  }

  List<ClassicProtocol> protocols() {
    return protocols;
  }

  boolean isFresh() {
    return fresh;
  }

  /** The member's metadata for a protocol; empty if it does not support it. */
  Bytes metadata(@Nullable String protocolName) {
    for (ClassicProtocol protocol : protocols) {
      if (protocol.name().equals(protocolName)) {
        return protocol.metadata();
      }
    }
    return Bytes.EMPTY;
  }

  /** Whether the protocols are those of the member's last JoinGroup. */
  boolean matches(List<ClassicProtocol> others) {
    return protocols.equals(others);
  }

  /** Only called by {@link GroupMembers}, which counts protocols and timeouts. */
  void update(List<ClassicProtocol> newProtocols, int newRebalanceMs, int newSessionMs) {
    protocols = List.copyOf(newProtocols);
    rebalanceTimeoutMs = newRebalanceMs;
    sessionTimeoutMs = newSessionMs;
  }

  /** Copies a static member that rejoined with a new id. */
  ClassicMember renamed(String newMemberId, String newClientId, String newClientHost) {
    return new ClassicMember(
        newMemberId,
        instanceId,
        newClientId,
        newClientHost,
        rebalanceTimeoutMs,
        sessionTimeoutMs,
        protocols);
  }

  void requestReceived(long nowMs) {
    lastRequestMs = nowMs;
  }

  /** The remaining time of the member's session. */
  long sessionLeftMs(long nowMs) {
    return Math.min(sessionTimeoutMs, Math.max(0, lastRequestMs + sessionTimeoutMs - nowMs));
  }

  boolean isAwaitingJoin() {
    return join != null;
  }

  /** Only called by {@link GroupMembers}, which counts pending joins. */
  void awaitJoin(ResponseCallback<JoinGroupResult> reply) {
    join = reply;
    reply.awaitsOthers();
  }

  /**
   * Removes and returns the pending JoinGroup callback, if any; only called by {@link
   * GroupMembers}.
   */
  @Nullable ResponseCallback<JoinGroupResult> takeJoin() {
    ResponseCallback<JoinGroupResult> reply = join;
    join = null;
    return reply;
  }

  /** The member has received its response. */
  void joined() {
    fresh = false;
  }

  boolean isAwaitingSync() {
    return sync != null;
  }

  void awaitSync(ResponseCallback<SyncGroupResult> reply, boolean skips) {
    sync = reply;
    reply.awaitsOthers();
    skipsInterim = skips;
  }

  /** The value in the member's last SyncGroup. */
  boolean skipsInterim() {
    return skipsInterim;
  }

  /** Removes and returns the pending SyncGroup callback, if any. */
  @Nullable ResponseCallback<SyncGroupResult> takeSync() {
    ResponseCallback<SyncGroupResult> reply = sync;
    sync = null;
    return reply;
  }

  boolean isAwaitingHeartbeat() {
    return heartbeat != null;
  }

  /** When the held heartbeat arrived, ms since the epoch. */
  long heartbeatHeldSinceMs() {
    return heartbeatHeldSinceMs;
  }

  /**
   * Holds a heartbeat's callback; returns the previous one, if any. The wait is short, so the
   * request stays charged if its connection closes.
   */
  @Nullable ResponseCallback<ErrorCode> awaitHeartbeat(
      ResponseCallback<ErrorCode> reply, long nowMs) {
    ResponseCallback<ErrorCode> earlier = heartbeat;
    heartbeat = reply;
    heartbeatHeldSinceMs = nowMs;
    return earlier;
  }

  /** Removes and returns the held heartbeat callback, if any. */
  @Nullable ResponseCallback<ErrorCode> takeHeartbeat() {
    ResponseCallback<ErrorCode> reply = heartbeat;
    heartbeat = null;
    return reply;
  }

  /** Whether the member has a pending request. */
  boolean hasPendingRequest() {
    return join != null || sync != null || heartbeat != null;
  }

  @Override
  public String toString() {
    String id = ClientNames.kept(memberId);
    return instanceId == null ? id : id + " (" + ClientNames.kept(instanceId) + ")";
  }
}
