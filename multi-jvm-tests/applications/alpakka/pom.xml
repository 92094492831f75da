<?xml version="1.0" encoding="UTF-8"?>
<!-- A migration step by step. Alpakka Kafka comes first, so its Akka 2.7 and kafka-clients 3.3 win. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.ritsem.applications</groupId>
    <artifactId>applications</artifactId>
    <version>1</version>
  </parent>
  <artifactId>alpakka</artifactId>

  <dependencies>
    <dependency>
      <groupId>com.typesafe.akka</groupId>
      <artifactId>akka-stream-kafka_2.13</artifactId>
      <version>4.0.2</version>
    </dependency>
    <dependency>
      <groupId>dev.ritsem</groupId>
      <artifactId>ritsem-client</artifactId>
      <version>${ritsem.version}</version>
    </dependency>
    <dependency>
      <groupId>com.typesafe.akka</groupId>
      <artifactId>akka-persistence-query_2.13</artifactId>
      <version>2.7.0</version>
    </dependency>
  </dependencies>
</project>
