package dev.ritsem.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.server.handler.ClosableConnection;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.junit.jupiter.api.Test;

class KafkaRequestsTest {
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
