import akka.Done;
import akka.actor.ActorSystem;
import akka.japi.Pair;
import akka.kafka.CommitterSettings;
import akka.kafka.ConsumerSettings;
import akka.kafka.ProducerMessage;
import akka.kafka.ProducerSettings;
import akka.kafka.Subscriptions;
import akka.kafka.javadsl.Committer;
import akka.kafka.javadsl.Consumer;
import akka.kafka.javadsl.MetadataClient;
import akka.kafka.javadsl.Producer;
import akka.kafka.javadsl.Transactional;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.util.Timeout;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.AppInfoParser;

/**
 * Does with Alpakka Kafka what its users do. Compiled at run time against the jars of
 * alpakka-kafka-4.0.2.xml. Every topic holds the numbers from 0 on, in turn over its partitions.
 * Prints one line per thing that is right and ends with an exception at the first that is not.
 *
 * <p>java -cp JARS AlpakkaKafka.java BOOTSTRAP
 */
final class AlpakkaKafka {
  private static final int PARTITIONS = 3;
  private static final int RECORDS = 3_000;
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** Written behind everything else, so that a reader knows that there is no more. */
  private static final String END = "end";

  private final ActorSystem system;
  private final String bootstrap;
  private final ProducerSettings<String, String> producer;
  private final CommitterSettings committer;

  /** What the streams of a group have read together; they run on several threads. */
  private static final class Numbers {
    private final Set<Integer> seen = new HashSet<>();

    synchronized void add(int number) {
      seen.add(number);
      notifyAll();
    }

    synchronized void awaitAllBelow(int end) throws InterruptedException {
      long deadline = System.nanoTime() + LIMIT.toNanos();
      while (seen.size() < end) {
        long leftMs = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
        check(leftMs > 0, "read " + seen.size() + " of " + end);
        wait(leftMs);
      }
      check(seen.equals(numbersBelow(end)), "read what nobody wrote");
    }

    private static Set<Integer> numbersBelow(int end) {
      return IntStream.range(0, end).boxed().collect(Collectors.toSet());
    }
  }

  private AlpakkaKafka(ActorSystem system, String bootstrap) {
    this.system = system;
    this.bootstrap = bootstrap;
    this.producer =
        ProducerSettings.create(system, new StringSerializer(), new StringSerializer())
            .withBootstrapServers(bootstrap);
    this.committer = CommitterSettings.create(system).withMaxInterval(Duration.ofMillis(200));
  }

  public static void main(String[] args) throws Exception {
    ActorSystem system =
        ActorSystem.create(
            "external",
            ConfigFactory.parseString("akka { loglevel = OFF, stdout-loglevel = OFF }")
                .withFallback(ConfigFactory.load()));
    say("Akka " + ActorSystem.Version() + ", client " + AppInfoParser.getVersion());
    try {
      AlpakkaKafka program = new AlpakkaKafka(system, args[0]);
      program.produce();
      say("produced, each result with its offset");
      program.shareAGroup();
      say("a group shared by two streams, committed to the end");
      program.readByPartition();
      say("a source for each partition, each in order");
      program.copyInTransactions();
      say("copied once, though the copier failed in the middle");
    } finally {
      system.terminate();
    }
  }

  private void produce() throws Exception {
    create("alpakka-produced");
    List<ProducerMessage.Results<String, String, Integer>> results =
        get(
            Source.range(0, RECORDS - 1)
                .map(n -> ProducerMessage.single(record("alpakka-produced", n), n))
                .via(Producer.flexiFlow(producer))
                .runWith(Sink.seq(), system));
    for (int n = 0; n < RECORDS; n++) {
      var result = (ProducerMessage.Result<String, String, Integer>) results.get(n);
      check(result.passThrough() == n, "results are not in order at " + n);
      check(result.metadata().offset() == n / PARTITIONS, n + " at " + result.metadata());
    }
  }

  /** The second stream has it all to itself when the first one leaves. */
  private void shareAGroup() throws Exception {
    create("alpakka-shared");
    write("alpakka-shared", 0, RECORDS);
    Numbers numbers = new Numbers();
    Consumer.DrainingControl<Done> first = member(numbers);
    Consumer.DrainingControl<Done> second = member(numbers);
    numbers.awaitAllBelow(RECORDS);
    get(first.drainAndShutdown(system.dispatcher()));
    write("alpakka-shared", RECORDS, 2 * RECORDS);
    numbers.awaitAllBelow(2 * RECORDS);
    get(second.drainAndShutdown(system.dispatcher()));
    MetadataClient metadata =
        MetadataClient.create(
            consumer("alpakka-readers"), Timeout.create(LIMIT), system, system.dispatcher());
    Map<TopicPartition, OffsetAndMetadata> committed =
        get(metadata.getCommittedOffsets(partitions("alpakka-shared")));
    Map<TopicPartition, Long> ends = get(metadata.getEndOffsets(partitions("alpakka-shared")));
    metadata.close();
    ends.forEach((partition, end) ->
        check(
            committed.get(partition).offset() == end,
            partition + " ends at " + end + ", committed " + committed.get(partition)));
  }

  private Consumer.DrainingControl<Done> member(Numbers numbers) {
    return Consumer.committableSource(
            consumer("alpakka-readers"), Subscriptions.topics("alpakka-shared"))
        .map(message -> {
          numbers.add(Integer.parseInt(message.record().value()));
          return message.committableOffset();
        })
        .toMat(Committer.sink(committer), Consumer::createDrainingControl)
        .run(system);
  }

  private void readByPartition() throws Exception {
    create("alpakka-partitioned");
    write("alpakka-partitioned", 0, RECORDS);
    List<Pair<TopicPartition, List<String>>> all =
        get(
            Consumer.committablePartitionedSource(
                    consumer("alpakka-partitioned"), Subscriptions.topics("alpakka-partitioned"))
                .mapAsyncUnordered(
                    PARTITIONS,
                    partition ->
                        partition
                            .second()
                            .take(RECORDS / PARTITIONS)
                            .map(message -> message.record().value())
                            .runWith(Sink.seq(), system)
                            .thenApply(values -> Pair.create(partition.first(), values)))
                .take(PARTITIONS)
                .runWith(Sink.seq(), system));
    all.forEach(partition ->
        check(
            partition.second().equals(valuesOf(partition.first().partition())),
            partition.first() + " is not in order"));
    check(
        all.stream()
            .map(Pair::first)
            .collect(Collectors.toSet())
            .equals(partitions("alpakka-partitioned")),
        "not each partition once");
  }

  /**
   * The first copier fails when a part is copied and committed and more is under way; the second
   * goes on for it. Whoever reads only what is committed finds every number once, in order.
   */
  private void copyInTransactions() throws Exception {
    create("alpakka-originals");
    create("alpakka-copies");
    write("alpakka-originals", 0, RECORDS / 2);
    Consumer.DrainingControl<Done> first = copier(RECORDS * 3 / 4);
    readCommitted(0, RECORDS / 2 / PARTITIONS);
    write("alpakka-originals", RECORDS / 2, RECORDS);
    try {
      get(first.streamCompletion());
      throw new AssertionError("the copier has not failed");
    } catch (ExecutionException expected) {
      check(expected.getCause() instanceof IllegalStateException, "failed with " + expected);
    }
    Consumer.DrainingControl<Done> second = copier(Integer.MAX_VALUE);
    readCommitted(1, RECORDS / PARTITIONS);
    readCommitted(2, RECORDS / PARTITIONS);
    readCommitted(0, RECORDS / PARTITIONS);
    get(second.drainAndShutdown(system.dispatcher()));
    get(
        Source.range(0, PARTITIONS - 1)
            .map(p -> new ProducerRecord<String, String>("alpakka-copies", p, null, END))
            .runWith(Producer.plainSink(producer), system));
    for (int p = 0; p < PARTITIONS; p++) {
      List<String> copies =
          get(committed(p).takeWhile(value -> !value.equals(END)).runWith(Sink.seq(), system));
      check(copies.equals(valuesOf(p)), "partition " + p + " holds " + copies);
    }
  }

  private Consumer.DrainingControl<Done> copier(int failsAt) {
    return Transactional.source(
            consumer("alpakka-copiers"), Subscriptions.topics("alpakka-originals"))
        .map(message -> {
          String value = message.record().value();
          if (Integer.parseInt(value) == failsAt) {
            throw new IllegalStateException("fails at " + value);
          }
          return ProducerMessage.single(
              new ProducerRecord<String, String>(
                  "alpakka-copies", message.record().partition(), null, value),
              message.partitionOffset());
        })
        .toMat(Transactional.sink(producer, "alpakka-copier"), Consumer::createDrainingControl)
        .run(system);
  }

  /** Returns when so many records of the copy are committed. */
  private void readCommitted(int partition, int count) throws Exception {
    get(committed(partition).take(count).runWith(Sink.ignore(), system));
  }

  private Source<String, Consumer.Control> committed(int partition) {
    return Consumer.plainSource(
            consumer("alpakka-auditors").withProperty("isolation.level", "read_committed"),
            Subscriptions.assignmentWithOffset(new TopicPartition("alpakka-copies", partition), 0L))
        .map(record -> record.value());
  }

  private void create(String topic) throws Exception {
    try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", bootstrap))) {
      admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1))).all().get();
    }
  }

  private void write(String topic, int from, int to) throws Exception {
    get(
        Source.range(from, to - 1)
            .map(n -> record(topic, n))
            .runWith(Producer.plainSink(producer), system));
  }

  private static ProducerRecord<String, String> record(String topic, int number) {
    return new ProducerRecord<>(topic, number % PARTITIONS, null, Integer.toString(number));
  }

  private static List<String> valuesOf(int partition) {
    return IntStream.range(0, RECORDS)
        .filter(n -> n % PARTITIONS == partition)
        .mapToObj(Integer::toString)
        .toList();
  }

  private static Set<TopicPartition> partitions(String topic) {
    return IntStream.range(0, PARTITIONS)
        .mapToObj(p -> new TopicPartition(topic, p))
        .collect(Collectors.toSet());
  }

  /** Without a time to wait when a stream stops: they are drained before. */
  private ConsumerSettings<String, String> consumer(String group) {
    return ConsumerSettings.create(system, new StringDeserializer(), new StringDeserializer())
        .withBootstrapServers(bootstrap)
        .withGroupId(group)
        .withProperty("auto.offset.reset", "earliest")
        .withStopTimeout(Duration.ZERO);
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  private static void check(boolean holds, String what) {
    if (!holds) {
      throw new AssertionError(what);
    }
  }

  private static void say(String line) {
    System.out.println(line);
  }
}
