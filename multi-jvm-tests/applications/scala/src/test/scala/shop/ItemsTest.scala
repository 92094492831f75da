package shop

import akka.Done
import akka.actor.ActorSystem
import akka.stream.scaladsl.{Sink, Source}
import dev.ritsem.client._
import java.util.UUID
import org.apache.kafka.clients.producer.ProducerRecord
import org.apache.kafka.common.serialization.{StringDeserializer, StringSerializer}
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Test
import scala.concurrent.duration._
import scala.concurrent.{Await, Future}
import scala.jdk.FutureConverters._

/** The snippets of docs/guides/develop/scala.md. */
class ItemsTest {
  @Test
  def streamsWorkWithTheScalaDsl(): Unit = {
    implicit val system: ActorSystem = ActorSystem()
    try {
      val connection = ClientTest.connection()
      val topic = s"items-${UUID.randomUUID()}"
      val producer = ProducerSettings.create(connection, new StringSerializer, new StringSerializer)
      val written: Future[Done] =
        Source(List("tea", "milk"))
          .map(item => new ProducerRecord[String, String](topic, "anna", item))
          .runWith(Producer.sink(producer).asScala)
          .asScala
      Await.result(written, 1.minute)

      val consumer = ConsumerSettings.create(connection, new StringDeserializer, new StringDeserializer)
      val items: Future[Seq[String]] =
        Consumer
          .plainSource(consumer, Subscriptions.topics(topic).startingAt(StartAt.earliest()))
          .asScala
          .map(_.value)
          .take(2)
          .runWith(Sink.seq)
      assertEquals(List("tea", "milk"), Await.result(items, 1.minute))
    } finally system.terminate()
  }
}
