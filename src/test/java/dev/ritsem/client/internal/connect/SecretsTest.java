package dev.ritsem.client.internal.connect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "database.password | x",
        "database.password | ${env:START}end",
        "api.key | x",
        "aws.secret.access.key | x",
        "azblob.account.key | x",
        "snowflake.private.key | x",
        "producer.override.ssl.keystore.key | x",
        "value.converter.basic.auth.user.info | shop:x",
        "ftp.pass | x",
        "database.pw | x",
        "url | nats://abc@host",
        "headers | X-Key: abc",
        "openai.key | x",
        "value.converter.bearer.auth | x",
        "url | https://token@example.com/x",
        "url | https://hooks.example.com/services/x",
        "headers | Cookie: session=x",
        "keyfile | {}",
        "connection.url | jdbc:postgresql://db/shop?user=shop&password=x",
        "connection.url | jdbc:sqlserver://db;user=sa;PWD=x",
        "connection.url | jdbc:oracle:thin:shop/x@db:1521",
        "connection.uri | mongodb://shop:x@db/",
        "redis.uri | redis://:x@cache",
        "connection.string | Endpoint=sb://bus/;SharedAccessKey=x",
        "url | https://blob/c?sv=1&sig=x",
        "headers | Authorization: Bearer 0123456789",
        "headers | X-Api-Key:x",
        "pem | -----BEGIN RSA PRIVATE KEY-----"
      })
  void secretsAreFoundByNameOrValue(String name, String value) {
    assertThat(Secrets.isSecret(name, value)).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "database.password | ${env:CONNECT_PASSWORD}",
            "connection.url | jdbc:postgresql://db:5432/shop?password=${env:CONNECT_PASSWORD}",
            "connection.uri | mongodb://shop:${env:CONNECT_PASSWORD}@db/",
        "key.converter | org.apache.kafka.connect.json.JsonConverter",
            "primary.key.mode | record_key", "message.key.columns | public.rides:id"
      })
  void referencesAndOrdinarySettingsAreNoSecrets(String name, String value) {
    assertThat(Secrets.isSecret(name, value)).isFalse();
  }
}
