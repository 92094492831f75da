package dev.ritsem.broker.security;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Users whose names mean something elsewhere: each has its own permissions and quota, no others.
 */
@Tag("pre-merge")
@Timeout(180)
class UnusualNamesTest {
  private static final String EVERYBODY = "*";
  private static final List<String> NAMES =
      List.of(
          EVERYBODY,
          "User:*",
          "a",
          "a b",
          " a",
          "a,b=c",
          "a=2Cb",
          "CN=a,O=\"b;c\"",
          "a:b",
          "a'\\b",
          "ä☃",
          "a?*",
          "ANONYMOUS ");

  @Test
  void eachUserSeesWhatItsAclsAllow(@TempDir Path directory) throws Exception {
    TestCertificate certificate = TestCertificate.make(directory, "CN=server", "ip:127.0.0.1");
    SecuredBroker broker =
        SecuredBroker.start(
            directory,
            Map.of(
                "listener.security.protocol.map",
                "OPEN:PLAINTEXT,CLOSED:SASL_SSL",
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                certificate.pemFile().toString(),
                "sasl.enabled.mechanisms",
                "PLAIN,SCRAM-SHA-256",
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:ANONYMOUS"),
            "OPEN",
            "CLOSED");
    try {
      try (Admin admin = Admin.create(broker.client("OPEN"))) {
        makeUsers(admin);
      }
      for (int i = 0; i < NAMES.size(); i++) {
        Set<String> expected = Set.copyOf(List.of(topic(i), topic(NAMES.indexOf(EVERYBODY))));
        try (Admin admin = Admin.create(client(broker, certificate, NAMES.get(i)))) {
          String name = NAMES.get(i);
          awaitAsserted(
              () -> assertThat(admin.listTopics().names().get()).as(name).isEqualTo(expected));
        }
      }
    } finally {
      broker.stop();
    }
  }

  private static void makeUsers(Admin admin) throws Exception {
    List<UserScramCredentialAlteration> users = new ArrayList<>();
    List<NewTopic> topics = new ArrayList<>();
    List<AclBinding> acls = new ArrayList<>();
    List<ClientQuotaAlteration> quotas = new ArrayList<>();
    for (int i = 0; i < NAMES.size(); i++) {
      String name = NAMES.get(i);
      users.add(
          new UserScramCredentialUpsertion(
              name, new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096), "secret"));
      topics.add(new NewTopic(topic(i), 1, (short) 1));
      // Another range denies nothing here.
      acls.add(acl(i, "127.0.0.0/8", AclPermissionType.ALLOW));
      acls.add(acl(i, "10.0.0.0/8", AclPermissionType.DENY));
      quotas.add(
          new ClientQuotaAlteration(
              new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, name)),
              List.of(new ClientQuotaAlteration.Op("request_percentage", 1_000.0))));
    }
    admin.alterUserScramCredentials(users).all().get();
    admin.createTopics(topics).all().get();
    admin.createAcls(acls).all().get();
    admin.alterClientQuotas(quotas).all().get();
  }

  private static AclBinding acl(int user, String host, AclPermissionType permission) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, topic(user), PatternType.LITERAL),
        new AccessControlEntry("User:" + NAMES.get(user), host, AclOperation.DESCRIBE, permission));
  }

  private static String topic(int user) {
    return "topic-of-" + user;
  }

  private static Map<String, Object> client(
      SecuredBroker broker, TestCertificate certificate, String user) throws Exception {
    // Kafka's SCRAM takes only ASCII.
    boolean scram = StandardCharsets.US_ASCII.newEncoder().canEncode(user);
    Map<String, Object> settings = new HashMap<>(broker.client("CLOSED"));
    settings.put("security.protocol", "SASL_SSL");
    settings.put("ssl.truststore.type", "PEM");
    settings.put("ssl.truststore.certificates", certificate.certificateText());
    settings.put("sasl.mechanism", scram ? "SCRAM-SHA-256" : "PLAIN");
    settings.put(
        "sasl.jaas.config",
        "%s required username=\"%s\" password=\"secret\";"
            .formatted(
                (scram ? ScramLoginModule.class : PlainLoginModule.class).getName(),
                user.replace("\\", "\\\\").replace("\"", "\\\"")));
    return settings;
  }
}
