package dev.ritsem.broker.server.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroupDescription;
import dev.ritsem.broker.coordinator.group.classic.DescribeClassicGroup;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.server.handler.HandlerCalls.FutureReply;
import dev.ritsem.broker.server.handler.HandlerCalls.SomeConnection;
import dev.ritsem.broker.server.handler.group.DescribeGroupsHandler;
import dev.ritsem.wire.protocol.MalformedRequestException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.junit.jupiter.api.Test;

class NamedGroupsTest {
  private static final int LIMIT = Math.toIntExact(OperationLimit.WAITING_PARTS.bytes());

  @Test
  void aResponseThatCannotBeMadeClosesTheConnection() {
    FutureReply reply = new FutureReply(new CompletableFuture<>(), new AtomicLong());
    ResponseParts<String> parts = ResponseParts.of(1, all -> broken(), reply);

    CompletableFuture<Void> _ =
        CompletableFuture.completedFuture("part").thenAccept(part -> parts.put(0, part));

    assertThat(reply.sent()).isCompletedExceptionally();
  }

  @Test
  void aFailureAfterTheResultOfACoordinatorClosesTheConnection() {
    FutureReply reply = new FutureReply(new CompletableFuture<>(), new AtomicLong());
    CoordinatorReply<String, String> callback =
        new CoordinatorReply<>(result -> result, refusal -> "", result -> broken(), reply);

    CompletableFuture<Void> _ =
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

  @Test
  void partsThatWaitAreChargedAndLimited() {
    RecordedGroups groups = withMetadata(LIMIT / 7, "slow", "missing");
    FutureReply reply = describe(groups, List.of("a", "b", "c", "d", "e", "slow", "missing"));
    groups.last(DescribeClassicGroup.class).refuse(ErrorCode.GROUP_ID_NOT_FOUND, null);

    assertThat(reply.sent()).isNotDone();
    assertThat(reply.held().get()).isBetween(3L * (LIMIT / 7), (long) LIMIT);

    groups.requests().get(5).refuse(ErrorCode.NOT_COORDINATOR, null);

    assertThat(errors(reply))
        .containsExactly(
            ErrorCode.NONE,
            ErrorCode.NONE,
            ErrorCode.NONE,
            ErrorCode.COORDINATOR_NOT_AVAILABLE,
            ErrorCode.COORDINATOR_NOT_AVAILABLE,
            ErrorCode.NOT_COORDINATOR,
            ErrorCode.GROUP_ID_NOT_FOUND);
  }

  @Test
  void theChargeForWaitingPartsEndsWhenTheResponseIsMade() {
    FutureReply reply = describe(withMetadata(500), List.of("a", "b", "c"));

    assertThat(reply.sent()).isCompleted();
    assertThat(reply.held()).hasValue(0);
  }

  @Test
  void theLastPartMayExceedTheLimitSoThatRetriesEnd() {
    RecordedGroups groups = withMetadata(LIMIT);

    assertThat(errors(describe(groups, List.of("a", "a", "b"))))
        .containsExactly(
            ErrorCode.COORDINATOR_NOT_AVAILABLE, ErrorCode.INVALID_REQUEST, ErrorCode.NONE);
    assertThat(errors(describe(groups, List.of("a")))).containsExactly(ErrorCode.NONE);
  }

  @Test
  void thousandsOfSmallGroupsFitIntoOneResponseWithASmallHeap() {
    List<String> ids = IntStream.range(0, GroupLimits.GROUPS_MAX).mapToObj(i -> "g" + i).toList();

    RecordedGroups groups = withMetadata(500, ids.getLast());

    FutureReply reply = describe(groups, ids);
    long heldWhileWaiting = reply.held().get();
    groups
        .last(DescribeClassicGroup.class)
        .reply()
        .send(new ClassicGroupDescription(ids.getLast(), "Empty", "", "", List.of()));

    assertThat(errors(reply)).hasSameSizeAs(ids).containsOnly(ErrorCode.NONE);
    assertThat(heldWhileWaiting).isLessThan(16 << 20);
  }

  private static RecordedGroups withMetadata(int bytes, String... unanswered) {
    List<ClassicGroupDescription.Member> members =
        List.of(
            new ClassicGroupDescription.Member(
                "m", null, "client", "host", Bytes.wrap(new byte[bytes]), Bytes.EMPTY));
    RecordedGroups groups = new RecordedGroups();
    groups.on(
        DescribeClassicGroup.class,
        request -> {
          if (!List.of(unanswered).contains(request.groupId())) {
            request
                .reply()
                .send(new ClassicGroupDescription(request.groupId(), "Stable", "", "", members));
          }
        });
    return groups;
  }

  private static FutureReply describe(RecordedGroups groups, List<String> ids) {
    return HandlerCalls.start(
        new DescribeGroupsHandler(groups.coordinator()),
        6,
        new DescribeGroupsRequestData().setGroups(ids),
        new SomeConnection("PLAINTEXT", null));
  }

  private static List<ErrorCode> errors(FutureReply reply) {
    List<DescribedGroup> groups = ((DescribeGroupsResponseData) reply.sent().join()).groups();
    return groups.stream().map(group -> ErrorCode.of(group.errorCode())).toList();
  }
}
