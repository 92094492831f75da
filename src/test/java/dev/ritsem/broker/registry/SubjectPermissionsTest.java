package dev.ritsem.broker.registry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.security.access.AllowedOperations;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Permissions on topics decide about schemas. */
class SubjectPermissionsTest {
  private static final String INT = "\"int\"";

  private final RegistryInMemory registry = new RegistryInMemory();

  @Test
  void aSubjectFollowsItsTopic() {
    assertThat(SubjectPermissions.topicOf("orders-value")).isEqualTo("orders");
    assertThat(SubjectPermissions.topicOf(":.staging:orders-key")).isEqualTo("orders");
    assertThat(SubjectPermissions.topicOf("com.acme.Order")).isEqualTo("com.acme.Order");
    assertThat(SubjectPermissions.topicOf("-value")).isEqualTo("-value");
  }

  @Test
  void aUserSeesAndChangesWhatItsPermissionsAllow() {
    registry.register("orders-value", INT);
    registry.register("salaries-value", "\"long\"");
    registry.authorize(new AllowedOperations("READ orders", "WRITE rides"));

    assertThat(registry.get("/subjects")).isEqualTo("200 [\"orders-value\"]");
    assertThat(registry.get("/schemas/ids/1")).startsWith("200 ");
    assertThat(registry.get("/subjects/salaries-value/versions/1"))
        .startsWith("403 {\"error_code\":40301,")
        .contains("ritsem acls allow --user ada --read salaries");
    assertThat(registry.get("/schemas")).doesNotContain("salaries");
    assertThat(registry.register("orders-value", INT)).startsWith("403 ");
    assertThat(registry.register("rides-value", INT)).startsWith("200 {\"id\":1,");
    assertThat(registry.delete("/subjects/rides-value")).startsWith("403 ");
    assertThat(registry.put("/config/rides-value", "{\"compatibility\":\"NONE\"}"))
        .startsWith("403 ");
    assertThat(registry.post("/subjects/rides-value/versions?force=true", "{}")).startsWith("403 ");
    assertThat(registry.put("/config", "{\"compatibility\":\"NONE\"}")).startsWith("403 ");
    assertThat(registry.get("/config")).startsWith("200 ");
  }

  @Test
  void noResponseTellsWhichOtherSubjectsExist() {
    registry.register("orders-value", INT);
    registry.register("salaries-value", INT);
    registry.register("salaries-value", "\"long\"");
    registry.register(":.hidden:salaries-value", INT);
    registry.post(
        "/subjects/salaries-key/versions",
        "{\"schema\":\"\\\"string\\\"\",\"references\":[{\"name\":\"a\",\"subject\":\"orders-value\",\"version\":1}]}");
    registry.authorize(new AllowedOperations("READ orders", "DELETE orders"));

    assertThat(registry.get("/contexts")).isEqualTo("200 [\".\"]");
    assertThat(registry.get("/schemas/ids/1?subject=salaries-value"))
        .isEqualTo(registry.get("/schemas/ids/1?subject=none-value"));
    for (String path : List.of("", "/schema", "/subjects", "/versions")) {
      assertThat(registry.get("/schemas/ids/2" + path))
          .startsWith("404 {\"error_code\":40403,")
          .isEqualTo(registry.get("/schemas/ids/9" + path).replace("id 9", "id 2"));
    }
    assertThat(registry.get("/subjects/orders-value/versions/1/referencedby")).isEqualTo("200 []");
    String check = "/compatibility/subjects/salaries-value/versions/";
    assertThat(registry.post(check + 9, RegistryInMemory.body(INT)))
        .startsWith("403 ")
        .isEqualTo(registry.post(check + 1, RegistryInMemory.body(INT)));
    assertThat(registry.delete("/subjects/orders-value"))
        .startsWith("422 {\"error_code\":42206,")
        .doesNotContain("salaries");
  }

  @Test
  void aNewContextNeedsThePermissionToCreateThingsInTheCluster() {
    registry.register(":.staging:orders-value", INT);
    registry.authorize(new AllowedOperations("WRITE orders"));

    assertThat(registry.register(":.staging:orders-key", INT)).startsWith("200 ");
    assertThat(registry.register(":.mine:orders-key", INT))
        .startsWith("403 ")
        .contains("CREATE permission on the cluster");
    registry.authorize(new AllowedOperations("WRITE orders", "CREATE kafka-cluster"));
    assertThat(registry.register(":.mine:orders-key", INT)).startsWith("200 ");
  }

  @Test
  void aReferenceNeedsThePermissionToReadIt() {
    registry.register("salaries-value", "\"long\"");
    registry.authorize(new AllowedOperations("WRITE rides"));

    assertThat(
            registry.post(
                "/subjects/rides-value/versions",
                "{\"schema\":\"\\\"int\\\"\",\"references\":[{\"name\":\"a\",\"subject\":\"salaries-value\",\"version\":1}]}"))
        .startsWith("403 ");
  }
}
