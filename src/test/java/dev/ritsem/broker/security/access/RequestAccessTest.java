package dev.ritsem.broker.security.access;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RequestAccessTest {
  @Test
  void withoutAnAuthorizerAllRequestsAreAllowed() {
    RequestAccess access = new RequestAccess(new SomeRequest("billing"), null);
    assertThat(access.allows(WRITE, TOPIC, "orders")).isTrue();
    assertThat(access.allowsQuietly(READ, GROUP, "readers")).isTrue();
    assertThat(access.allowsOnCluster(ALTER)).isTrue();
    assertThat(access.allowsOnAny(WRITE, TOPIC)).isTrue();
  }
}
