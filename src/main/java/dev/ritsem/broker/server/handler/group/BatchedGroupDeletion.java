package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.offset.DeleteGroup;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a group whose tombstones may need several batches. Each is a request of the client's
 * account, sent when the one before is committed.
 */
record BatchedGroupDeletion(
    String groupId, Consumer<DeleteGroup> coordinator, ResponseCallback<ErrorCode> client)
    implements ResponseCallback<ErrorCode> {
  void next() {
    coordinator.accept(new DeleteGroup(groupId, this));
  }

  @Override
  public void send(ErrorCode result) {
    if (result == DeleteGroup.UNFINISHED) {
      next();
    } else {
      client.send(result);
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
