package dev.ritsem.base.limit;

/**
 * The most that one operation may build on the heap. Such memory is freed, or charged to the {@link
 * MemoryBudget}, when the operation ends. Few threads run each kind of operation, so each limit is
 * a small part of the JVM's heap, whatever the budget of a node in it. What every event loop may do
 * with large batches is also charged while it runs: see {@link PeakMemory}.
 */
public enum OperationLimit {
  /** A batch in a log. Its readers hold it whole, and several kinds of them run at once. */
  STORED_BATCH(32),
  /** The aborted transactions in the response to a fetch. */
  ABORTED_TRANSACTIONS(32),
  /** The metadata events since the last snapshot, which a recovery may hold all at once. */
  REPLAYED_METADATA(16),
  /** The records of a Snappy batch, which older logs may hold as one block. */
  INFLATED_BATCH(16),
  /** A Snappy block of a new batch, which every reader inflates at once. 16 MB fit by default. */
  SNAPPY_BLOCK(60),
  /** The zstd window of a new batch, which every reader holds outside of the heap. */
  ZSTD_WINDOW(8),
  /** The pool of socket buffers. It is direct memory, which the launcher limits by the heap. */
  POOLED_BUFFERS(4),
  /** The frames without TLS that the inter-node port collects, for each kind of connection. */
  REMOTING_FRAMES(32),
  /** A batch that is compressed again. */
  REWRITTEN_BATCH(16),
  /** The buffers of all event loops that are too small for {@link PeakMemory}. */
  ORDINARY_BATCHES(8),
  /** The batches that a reader within the node copies. */
  FETCHED_BATCHES(16),
  /** The records that a step of delayed delivery reads, besides the last. It has three copies. */
  DELAYED_RECORDS(64),
  /** A batch that is shown over HTTP, which takes about five times its size. */
  SHOWN_BATCH(64),
  /**
   * The JSON of a key or value with a schema, in UTF-8. Four threads may each hold a key and a
   * value about four times, which is a sixth of the heap.
   */
  DECODED_VALUE(192),
  /** The pages that reads by key build at once. */
  KEY_PAGES(8),
  /** The reads by key of one account whose records are located, but not read yet. */
  LOCATED_PAGES(32),
  /** An index of a remote segment. */
  REMOTE_INDEX(16),
  /** The remote segments of the metadata partitions that are read from their beginning at once. */
  REMOTE_HISTORY(16),
  /** The remote segments of deleted topics that one search holds. Ten may run by default. */
  LEFT_SEGMENTS(128),
  /** The objects of a forwarded request, while it is decoded. */
  FORWARDED_REQUEST(8),
  /** The response to a forwarded request, while it is copied into its envelope. */
  FORWARDED_RESPONSE(8),
  /** The body of an HTTP response. */
  HTTP_RESPONSE(16),
  /** The names in a listing, which encoding and forwarding copy. */
  LISTED_NAMES(32),
  /** The finished parts of a response that wait for the others. They are charged meanwhile. */
  WAITING_PARTS(16),
  /** The requests that wait for the controller. */
  CONTROLLER_REQUESTS(32),
  /** The topics that patterns have matched again, until their groups have received them. */
  MATCHED_TOPICS(16),
  /** The state of the share partitions that one account initializes. */
  SHARE_INITIALIZATIONS(16),
  /** A schema and its references, parsed. One user can have four in work. */
  PARSED_SCHEMA(12),
  /** A record's value as a tree. A large one is charged too, because many threads build them. */
  PARSED_VALUE(16),
  /** The partitions of all endpoints in the response to a heartbeat of a streams group. */
  STREAMS_ENDPOINTS(32),
  /** The metrics of one kind whose number is up to clients. They stay, and are not charged. */
  METRICS_OF_CLIENTS(64),
  /** The JMX beans of one kind that topics have. They stay, and are not charged. */
  BEANS_OF_TOPICS(20),
  /**
   * The states of connectors and tasks. They stay, and are not charged. A node may keep two copies:
   * for the console's views and for its actions.
   */
  CONNECTOR_STATES(128),
  /** The Kerberos logins of the last minutes. They stay, and are not charged. */
  REPLAY_CACHE(32),
  /**
   * The TLS sessions that BoringSSL keeps for one port. They are native memory, and not charged.
   */
  TLS_SESSIONS(32),
  /**
   * One reading of the lag of all groups, with what is kept of the previous one. A node may run
   * two: one for the console and its history, and one for the metrics of the cluster.
   */
  LAG_READING(8);

  private final int partOfTheHeap;

  OperationLimit(int partOfTheHeap) {
    this.partOfTheHeap = partOfTheHeap;
  }

  /** The limit in this JVM. */
  public long bytes() {
    return Runtime.getRuntime().maxMemory() / partOfTheHeap;
  }
}
