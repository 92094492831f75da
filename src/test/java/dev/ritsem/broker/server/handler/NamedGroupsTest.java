package dev.ritsem.broker.server.handler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.server.handler.group.DescribeGroupsHandler;
import java.util.List;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.junit.jupiter.api.Test;

class NamedGroupsTest {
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
