package dev.ritsem.broker.server.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.server.handler.HandlerCalls.FutureReply;
import dev.ritsem.broker.server.handler.group.DescribeGroupsHandler;
import dev.ritsem.wire.protocol.MalformedRequestException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.junit.jupiter.api.Test;

class NamedGroupsTest {
  @Test
  void aResponseThatCannotBeMadeClosesTheConnection() {
    FutureReply reply = new FutureReply(new CompletableFuture<>(), new AtomicLong());
    ResponseParts<String> parts = ResponseParts.of(1, all -> broken(), reply);

    CompletableFuture<Void> unused =
        CompletableFuture.completedFuture("part").thenAccept(part -> parts.put(0, part));

    assertThat(reply.sent()).isCompletedExceptionally();
  }

  @Test
  void aFailureAfterTheResultOfACoordinatorClosesTheConnection() {
    FutureReply reply = new FutureReply(new CompletableFuture<>(), new AtomicLong());
    CoordinatorReply<String, String> callback =
        new CoordinatorReply<>(result -> result, refusal -> "", result -> broken(), reply);

    CompletableFuture<Void> unused =
        CompletableFuture.completedFuture("result").thenAccept(callback::send);

    assertThat(reply.sent()).isCompletedExceptionally();
  }

  private static DescribeGroupsResponseData broken() {
    throw new MalformedRequestException(MalformedRequestException.Reason.MALFORMED, "on purpose");
  }

  @Test
  void anErrorDoesNotRepeatALongId() {
    RecordedGroups groups = new RecordedGroups();
    String id = "g".repeat(30_000);
    groups.refuseAll(ErrorCode.GROUP_ID_NOT_FOUND, "Group %s not found.".formatted(id));

    DescribeGroupsResponseData response =
        HandlerCalls.call(
            new DescribeGroupsHandler(groups.coordinator()),
            6,
            new DescribeGroupsRequestData().setGroups(List.of(id)),
            DescribeGroupsResponseData.class);

    assertThat(response.groups().get(0).groupId()).isEqualTo(id);
    assertThat(response.groups().get(0).errorMessage().length()).isLessThan(1_000);
  }
}
