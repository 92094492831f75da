package dev.ritsem.service.rest.consume;

import dev.ritsem.broker.http.HttpMethod;

/**
 * What a client can do with a consumer. Any node takes the request, and passes it on to the one
 * that has the consumer.
 */
public enum ConsumerOperation {
  CREATE(HttpMethod.POST, "", "Creates a consumer instance in a group."),
  DELETE(HttpMethod.DELETE, "", "Closes the consumer instance and leaves the group."),
  SUBSCRIBE(HttpMethod.POST, "/subscription", "Subscribes to topics and joins the group."),
  SUBSCRIPTION(HttpMethod.GET, "/subscription", "Lists the subscribed topics."),
  UNSUBSCRIBE(HttpMethod.DELETE, "/subscription", "Unsubscribes from all topics."),
  ASSIGN(HttpMethod.POST, "/assignments", "Assigns partitions to the consumer manually."),
  ASSIGNMENT(HttpMethod.GET, "/assignments", "Lists the partitions assigned to the consumer."),
  READ(HttpMethod.GET, "/records", "Fetches the next records, waiting if none are available."),
  COMMIT(HttpMethod.POST, "/offsets", "Commits the given offsets, or all fetched records."),
  COMMITTED(HttpMethod.GET, "/offsets", "Returns the committed offsets of the given partitions."),
  SEEK(HttpMethod.POST, "/positions", "Seeks to the given offsets."),
  SEEK_START(HttpMethod.POST, "/positions/beginning", "Seeks to the beginning of partitions."),
  SEEK_END(HttpMethod.POST, "/positions/end", "Seeks to the end of partitions.");

  private final HttpMethod method;
  private final String path;
  private final String about;

  ConsumerOperation(HttpMethod method, String path, String about) {
    this.method = method;
    this.path = path;
    this.about = about;
  }

  public HttpMethod method() {
    return method;
  }

  /** Behind the prefix of the API. */
  public String path() {
    return this == CREATE ? "/consumers/{group}" : "/consumers/{group}/instances/{instance}" + path;
  }

  public String about() {
    return about;
  }

  public boolean takesBody() {
    return method == HttpMethod.POST;
  }
}
