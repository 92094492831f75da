/**
 * Akka Streams for Kafka topics: sources that read, sinks and flows that write, and an admin
 * client. They work with Ritsem and with Apache Kafka, and follow Alpakka Kafka's naming.
 *
 * <p>A first example: read a topic as a member of a consumer group, write each value to another
 * topic, and commit the offsets. Then shut down gracefully.
 *
 * <pre>{@code
 * ActorSystem system = ActorSystem.create("billing");
 * ConsumerSettings<String, String> consumerSettings =
 *     ConsumerSettings.create(new StringDeserializer(), new StringDeserializer())
 *         .withBootstrapServers("localhost:9092")
 *         .withGroupId("billing")
 *         .withAutoOffsetReset("earliest");
 * ProducerSettings<String, String> producerSettings =
 *     ProducerSettings.create(new StringSerializer(), new StringSerializer())
 *         .withBootstrapServers("localhost:9092");
 *
 * DrainingControl<Done> control =
 *     Consumer.committableSource(consumerSettings, Subscriptions.topics("rides"))
 *         .map(
 *             message ->
 *                 ProducerEnvelope.single(
 *                     new ProducerRecord<String, String>("invoices", message.record().value()),
 *                     message.committableOffset()))
 *         .toMat(
 *             Producer.committableSink(producerSettings, CommitterSettings.create()),
 *             DrainingControl::create)
 *         .run(system);
 *
 * // Later: process what was delivered, commit it, and leave the group.
 * control.drainAndShutdown(system.dispatcher());
 * }</pre>
 *
 * <table>
 * <caption>Where to start</caption>
 * <tr><th>To</th><th>use</th></tr>
 * <tr><td>read</td><td>{@link dev.ritsem.client.Consumer}, with {@link
 *     dev.ritsem.client.Subscriptions}</td></tr>
 * <tr><td>use a topic as a queue</td><td>{@link dev.ritsem.client.Consumer#shareSource}, with
 *     {@link dev.ritsem.client.Acknowledger}</td></tr>
 * <tr><td>commit offsets</td><td>{@link dev.ritsem.client.Committer}</td></tr>
 * <tr><td>stop, pause, seek, or see the lag</td><td>{@link dev.ritsem.client.Control}</td></tr>
 * <tr><td>write</td><td>{@link dev.ritsem.client.Producer}; without a stream {@link
 *     dev.ritsem.client.SendProducer}</td></tr>
 * <tr><td>read, transform and write exactly once</td><td>{@link
 *     dev.ritsem.client.Transactional}</td></tr>
 * <tr><td>manage topics, groups and transactions</td><td>{@link dev.ritsem.client.Admin}</td></tr>
 * </table>
 *
 * <p>Clients connect over TCP, with the TLS and SASL properties of Kafka's clients, or without a
 * socket to a node in the same JVM ({@code withConnector} of the settings). Failures are the
 * exceptions of {@code org.apache.kafka.common.errors}, and a few from this package. Everything
 * below {@code client.internal} can change in any version.
 */
@NullMarked
package dev.ritsem.client;

import org.jspecify.annotations.NullMarked;
