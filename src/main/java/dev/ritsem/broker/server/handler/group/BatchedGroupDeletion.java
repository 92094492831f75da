package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.offset.DeleteGroup;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a group whose tombstones may need several batches. Each is a request of the client's
 * account, sent when the one before is committed.
 *
 * @param batch the number of the next one, from 1
 */
record BatchedGroupDeletion(
    String groupId,
    Consumer<DeleteGroup> coordinator,
    ResponseCallback<ErrorCode> client,
    int batch)
    implements ResponseCallback<ErrorCode> {
  /** Commits may add offsets as fast as they are removed. After so many, the client must retry. */
  static final int BATCHES_MAX = 100;

  BatchedGroupDeletion(
      String groupId, Consumer<DeleteGroup> coordinator, ResponseCallback<ErrorCode> client) {
    this(groupId, coordinator, client, 1);
  }

  void next() {
    coordinator.accept(new DeleteGroup(groupId, this));
  }

  @Override
  public void send(ErrorCode result) {
    if (result != DeleteGroup.UNFINISHED) {
      client.send(result);
    } else if (batch < BATCHES_MAX) {
      new BatchedGroupDeletion(groupId, coordinator, client, batch + 1).next();
    } else {
      client.refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE, null);
    }
  }

  @Override
  public void refuse(ErrorCode error, @Nullable String message) {
    client.refuse(error, message);
  }

  @Override
  public String account() {
    return client.account();
  }

  @Override
  public boolean isAbandoned() {
    return client.isAbandoned();
  }

  @Override
  public void hold(long bytes) {
    client.hold(bytes);
  }

  @Override
  public void awaitsCommit() {
    client.awaitsCommit();
  }

  @Override
  public void whenGivenUp(Runnable action) {
    client.whenGivenUp(action);
  }
}
