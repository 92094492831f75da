package dev.ritsem.multijvm.release;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.multijvm.Checkout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.yaml.snakeyaml.Yaml;

/**
 * The chart as Helm renders it for a release named {@code ritsem} in the namespace {@code data}.
 */
record HelmChart(List<JsonNode> resources) {
  static final Path DIRECTORY = Checkout.root().resolve("conf/helm/ritsem");
  static final String IMAGE = "--set=image.repository=ritsem";

  static HelmChart render(String... options) {
    Programs.assumeInstalled("helm");
    String yaml =
        Programs.run(
            "helm",
            "template",
            "ritsem",
            DIRECTORY,
            "--namespace=data",
            IMAGE,
            "--set=tlsSecret=keys",
            List.of(options));
    List<JsonNode> resources = new ArrayList<>();
    new Yaml()
        .loadAll(yaml)
        .forEach(document -> resources.add(new ObjectMapper().valueToTree(document)));
    return new HelmChart(resources);
  }

  JsonNode resource(String kind, String name) {
    return resources.stream()
        .filter(resource -> resource.path("kind").asText().equals(kind))
        .filter(resource -> resource.at("/metadata/name").asText().equals(name))
        .findFirst()
        .orElseThrow(() -> new AssertionError("The chart has no " + kind + " " + name));
  }

  JsonNode statefulSet() {
    return resource("StatefulSet", "ritsem").path("spec");
  }

  JsonNode container() {
    return statefulSet().at("/template/spec/containers/0");
  }

  String serverProperties() {
    return resource("ConfigMap", "ritsem").at("/data/server.properties").asText();
  }
}
