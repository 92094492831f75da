package dev.ritsem.service.rest;

import dev.ritsem.http.HttpMethod;

/**
 * What a client can do with a consumer. Any node takes the request, and passes it on to the one
 * that has the consumer.
 */
enum ConsumerOperation {
  CREATE(HttpMethod.POST, "", "Creates a consumer."),
  DELETE(HttpMethod.DELETE, "", "Ends a consumer."),
  SUBSCRIBE(HttpMethod.POST, "/subscription", "Subscribes to topics, with others of the group."),
  SUBSCRIPTION(HttpMethod.GET, "/subscription", "The topics of the subscription."),
  UNSUBSCRIBE(HttpMethod.DELETE, "/subscription", "Ends the subscription."),
  ASSIGN(HttpMethod.POST, "/assignments", "Chooses partitions, whatever others of the group read."),
  ASSIGNMENT(HttpMethod.GET, "/assignments", "The partitions that the consumer reads."),
  READ(HttpMethod.GET, "/records", "The next records; waits for them if there are none."),
  COMMIT(HttpMethod.POST, "/offsets", "Commits offsets, or all that was read."),
  COMMITTED(HttpMethod.GET, "/offsets", "The committed offsets of the partitions in the body."),
  SEEK(HttpMethod.POST, "/positions", "Continues at other offsets."),
  SEEK_START(HttpMethod.POST, "/positions/beginning", "Continues at the start of partitions."),
  SEEK_END(HttpMethod.POST, "/positions/end", "Continues at the end of partitions.");

  private final HttpMethod method;
  private final String path;
  private final String about;

  ConsumerOperation(HttpMethod method, String path, String about) {
    this.method = method;
    this.path = path;
    this.about = about;
  }

  HttpMethod method() {
    return method;
  }

  /** Behind the prefix of the API. */
  String path() {
    return this == CREATE ? "/consumers/{group}" : "/consumers/{group}/instances/{instance}" + path;
  }

  String about() {
    return about;
  }

  boolean takesBody() {
    return method == HttpMethod.POST;
  }
}
