import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.SaslExtensionsCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.scram.ScramExtensionsCallback;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes and reads a record over SASL_SSL with each of the given logins, and prints its mechanism.
 * Compiled at run time against the jars of kafka-clients-2.8.xml.
 *
 * <p>java -cp JARS OldKafkaSecured.java BOOTSTRAP DIRECTORY MECHANISM=LOGIN…
 *
 * <p>The directory has ca.pem and, for GSSAPI, krb5.conf. A login is a value of sasl.jaas.config.
 */
final class OldKafkaSecured {
  private OldKafkaSecured() {}

  public static void main(String[] args) throws Exception {
    System.setProperty("java.security.krb5.conf", args[1] + "/krb5.conf");
    for (int i = 2; i < args.length; i++) {
      String[] login = args[i].split("=", 2);
      Map<String, Object> config = new HashMap<>();
      config.put("bootstrap.servers", args[0]);
      config.put("security.protocol", "SASL_SSL");
      config.put("ssl.truststore.type", "PEM");
      config.put("ssl.truststore.location", args[1] + "/ca.pem");
      config.put("sasl.mechanism", login[0]);
      config.put("sasl.jaas.config", login[1]);
      config.put("sasl.kerberos.service.name", "kafka");
      if (!login[0].equals("GSSAPI")) {
        config.put("sasl.client.callback.handler.class", GivenLogin.class);
      }
      if (login[0].equals("OAUTHBEARER")) {
        config.put("sasl.login.callback.handler.class", GivenLogin.class);
      }
      exchange(config, "old-" + i);
      System.out.println(login[0]);
    }
  }

  private static void exchange(Map<String, Object> config, String topic) throws Exception {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>(topic, "a record")).get();
    }
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      TopicPartition partition = new TopicPartition(topic, 0);
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofSeconds(30))) {
        if (record.value().equals("a record")) {
          return;
        }
      }
    }
    throw new IllegalStateException("no record in " + topic);
  }

  /**
   * Supplies the options of the login. The client's own handlers call Subject.getSubject, which
   * fails from Java 24 on.
   */
  public static final class GivenLogin implements AuthenticateCallbackHandler {
    private Map<String, ?> options;

    @Override
    public void configure(
        Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> jaas) {
      options = jaas.get(0).getOptions();
    }

    @Override
    public void handle(Callback[] callbacks) {
      for (Callback callback : callbacks) {
        switch (callback) {
          case NameCallback name -> name.setName(option("username"));
          case PasswordCallback password -> password.setPassword(option("password").toCharArray());
          case ScramExtensionsCallback scram ->
              scram.extensions(
                  options.containsKey("tokenauth") ? Map.of("tokenauth", "true") : Map.of());
          case OAuthBearerTokenCallback oauth ->
              oauth.token(new Token(option("token"), System.currentTimeMillis()));
          case SaslExtensionsCallback _ -> {}
          default -> throw new IllegalStateException("unexpected " + callback);
        }
      }
    }

    private String option(String name) {
      return (String) options.get(name);
    }

    @Override
    public void close() {}
  }

  private record Token(String value, Long startTimeMs) implements OAuthBearerToken {
    @Override
    public Set<String> scope() {
      return Set.of();
    }

    @Override
    public long lifetimeMs() {
      return startTimeMs + 600_000;
    }

    @Override
    public String principalName() {
      return "given";
    }
  }
}
