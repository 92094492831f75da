package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.ritsem.broker.server.handler.ClosableConnection;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.junit.jupiter.api.Test;

class KafkaRequestsTest {
  @Test
  void aRejectionDoesNotQuoteAllAcls() {
    String name = "n".repeat(1_000);
    for (ApiMessage request :
        List.of(
            new CreateAclsRequestData()
                .setCreations(Collections.nCopies(100, new AclCreation().setResourceName(name))),
            new DeleteAclsRequestData()
                .setFilters(
                    Collections.nCopies(
                        100, new DeleteAclsFilter().setResourceNameFilter(name))))) {
      ApiKeys api = ApiKeys.forId(request.apiKey());
      RequestContext context =
          new RequestContext(new ClosableConnection(), api, api.latestVersion(), 0, null, false);

      Throwable rejection = catchThrowable(() -> KafkaRequests.parse(context, request));

      assertThat(rejection).isInstanceOf(InvalidRequestException.class);
      assertThat(rejection).message().hasSizeLessThan(300);
      assertThat(rejection).cause().cause().message().hasSizeLessThan(2_000);
    }
  }

  @Test
  void noRequestIsCopied() {
    for (ApiKeys api : ApiKeys.values()) {
      if (api.hasValidVersion()) {
        short version = api.latestVersion();
        ApiMessage request = api.messageType.newRequest();
        if (request instanceof DescribeAclsRequestData acls) {
          acls.setResourceTypeFilter((byte) 1).setOperation((byte) 1).setPermissionType((byte) 1);
        }

        AbstractRequest parsed =
            KafkaRequests.parse(
                new RequestContext(new ClosableConnection(), api, version, 0, null, false),
                request);

        assertThat(parsed.data()).as(api.name).isSameAs(request);
        assertThat(parsed.version()).as(api.name).isEqualTo(version);
      }
    }
  }
}
