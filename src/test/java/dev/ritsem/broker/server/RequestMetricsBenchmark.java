package dev.ritsem.broker.server;

import dev.ritsem.broker.replication.BrokerTopicMetrics;
import dev.ritsem.broker.replication.BrokerTopicMetrics.Event;
import dev.ritsem.testing.ManualClock;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** What the metrics cost for one produce request with one partition, whatever it contains. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 3, time = 1)
@Fork(1)
@State(Scope.Thread)
public class RequestMetricsBenchmark {
  @SuppressWarnings("this-escape") // It is only a key.
  private final RequestMetrics.Recorders recorders =
      new RequestMetrics(new ManualClock(0)).recordersOf(this);

  private final BrokerTopicMetrics topic = BrokerTopicMetrics.ofAllTopics().ofTopic("rides");
  private final ProduceResponseData response = new ProduceResponseData();

  public RequestMetricsBenchmark() {
    response
        .responses()
        .add(
            new TopicProduceResponse()
                .setPartitionResponses(List.of(new PartitionProduceResponse())));
  }

  @Benchmark
  public void countRequest() {
    recorders.of(ApiKeys.PRODUCE).answered((short) 13, 1_200, 150_000, 0, response);
  }

  @Benchmark
  public void countBatch() {
    topic.count(Event.PRODUCE_REQUESTS);
    topic.count(Event.MESSAGES_IN, 10);
    topic.count(Event.BYTES_IN, 1_000);
  }
}
