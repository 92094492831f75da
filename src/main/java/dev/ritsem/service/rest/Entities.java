package dev.ritsem.service.rest;

import dev.ritsem.broker.http.HttpReply;
import java.util.AbstractList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The form of responses in REST Proxy v3: {@code
 * {"kind":"KafkaTopic","metadata":{"self":"http://…"},"cluster_id":"…","topic_name":"rides"}}.
 */
final class Entities {
  private Entities() {}

  /** One thing with its fields, by their names. */
  static Map<String, Object> one(String kind, PublicUrl self, Map<String, ?> fields) {
    Map<String, Object> entity = new LinkedHashMap<>();
    entity.put("kind", kind);
    entity.put("metadata", Map.of("self", self.text()));
    entity.putAll(new TreeMap<>(fields));
    return entity;
  }

  /** All of a kind; there is one page. */
  static HttpReply.Document list(String kind, PublicUrl self, List<Map<String, Object>> data) {
    return HttpReply.json(one(kind + "List", self, Map.of("data", data)));
  }

  /**
   * The same for many. Each is described only while it is written, because it repeats long URLs,
   * and the response may turn out to be too large.
   */
  static <T> HttpReply.Document list(
      String kind, PublicUrl self, List<T> all, Function<T, Map<String, Object>> describe) {
    return list(
        kind,
        self,
        new AbstractList<>() {
          @Override
          public Map<String, Object> get(int index) {
            return describe.apply(all.get(index));
          }

          @Override
          public int size() {
            return all.size();
          }
        });
  }

  /** A link to something else. */
  static Map<String, String> related(PublicUrl to) {
    return Map.of("related", to.text());
  }
}
